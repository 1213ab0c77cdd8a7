// A stand-in for Strimzi's bridge, whose jar the tests cannot fetch. It reads the same file as the bridge, gives the same options
// to a real admin client, and answers GET /topics.
package io.strimzi.kafka.bridge;

import com.sun.net.httpserver.HttpServer;
import java.io.FileInputStream;
import java.net.InetSocketAddress;
import java.util.Properties;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;

class Application {
    public static void main(String[] arguments) throws Exception {
        Properties all = new Properties(), options = new Properties();
        all.load(new FileInputStream(arguments[0].substring("--config-file=".length())));
        for (String key : all.stringPropertyNames())
            if (key.matches("kafka\\.(?!consumer\\.|producer\\.).*"))
                options.put(key.replaceFirst("kafka\\.(admin\\.)?", ""), all.get(key));
        Admin admin = Admin.create(options);
        int port = Integer.parseInt(all.getProperty("http.port"));
        HttpServer server = HttpServer.create(new InetSocketAddress(all.getProperty("http.host"), port), 0);
        server.createContext("/topics", exchange -> {
            byte[] body = String.join("\n", new TreeSet<>(admin.listTopics().names().toCompletionStage().toCompletableFuture().join())).getBytes();
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }
}
