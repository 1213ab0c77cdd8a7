"""site-pages.py MANUAL SITE: prints where the site differs from what a CommonMark parser reads, and each link that fails."""
import difflib
import html
import re
import sys
from pathlib import Path

from markdown_it import MarkdownIt

manual, site = map(Path, sys.argv[1:])


def content(markup):
    """Words and tags. The two parsers differ in whether a list item gets a paragraph."""
    markup = re.sub(r'(?s)<!--.*?-->|</?(p|div)\b[^>]*>', " ", markup)
    return html.unescape(re.sub(r"<(/?\w+)[^>]*>", r" <\1> ", markup)).split()


def findings(page):
    built = site / ("index.html" if page.name == "README.md" else f"{page.stem}.html")
    markup = built.read_text()
    expected = MarkdownIt().enable("table").render(page.read_text())
    body = markup.split("<main>")[1].split("</main>")[0]
    if difference := list(difflib.unified_diff(content(expected), content(body), lineterm="")):
        yield " ".join(difference[2:60])
    if f'href="{built.name}"' not in (site / "search.html").read_text():
        yield "the menu lacks it"
    for tag, name, fragment in re.findall(r'<(\w+) [^>]*?(?:href|src)="([^"#]*)#?([^"]*)"', markup):
        target = site / name if name else built
        if name == "data:," or tag == "a" and name.startswith("https://"):
            continue
        if name.startswith("/") or not target.exists() or fragment and f'id="{fragment}"' not in target.read_text():
            yield f"the site lacks {name}#{fragment}"


found = [f"{page.name}: {finding}" for page in sorted(manual.glob("*.md")) for finding in findings(page)]
print(*found, sep="\n")
sys.exit(bool(found))
