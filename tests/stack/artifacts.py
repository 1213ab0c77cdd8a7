"""artifacts.py DIRECTORY: serves it on 127.0.0.1:8000. Paths below /private need the login me:s3cr@t."""
import base64
import functools
import http.server
import sys


class Handler(http.server.SimpleHTTPRequestHandler):
    def send_head(self):
        login = "Basic " + base64.b64encode(b"me:s3cr@t").decode()
        if not self.path.startswith("/private/") or self.headers.get("Authorization") == login:
            return super().send_head()
        self.send_response(401)
        self.send_header("WWW-Authenticate", 'Basic realm="private"')
        self.send_header("Content-Length", "0")
        self.end_headers()
        return None


http.server.ThreadingHTTPServer(("127.0.0.1", 8000), functools.partial(Handler, directory=sys.argv[1])).serve_forever()
