"""Lets MkDocs build the manual's pages, which are written in GitHub's Markdown."""

import html
import json
import re
from pathlib import Path
from typing import Any

# What search.js reads: the address, page title, heading and text of each section, and the names that begin the rows of its tables.
sections: list[tuple[str, str, str, str, list[str]]] = []

SETTINGS = {"The daemon's settings: millraced.yaml": "etc/millraced.yaml", "A host's settings: hostd.yaml": "etc/hostd.yaml",
            "Helm's values: values.yaml": "packaging/helm/millrace/values.yaml"}


def shipped_file(title: str, path: Path) -> dict[str, str]:
    """One section of files.html, which the search finds too."""
    anchor, text = re.sub(r"\W+", "-", title.split(": ")[1]), path.read_text(encoding="utf-8")
    sections.append((f"files.html#{anchor}", "Examples and settings", title, " ".join(text.split()), []))
    return {"id": anchor, "title": title, "text": text}


def on_config(config: Any) -> None:
    """Each table of the index is a section of the menu, so a new page needs no entry here."""
    index = Path(config["docs_dir"], "README.md").read_text(encoding="utf-8")
    config["nav"] = [{title: re.findall(r"\]\(([\w/-]+\.md)\)", rows)}
                     for title, rows in re.findall(r"(?m)^## (.*)\n\n((?:\|.*\n)+)", index)]
    sections.clear()
    root = Path(config["docs_dir"]).parents[1]
    config["extra"]["version"] = re.findall(r"(?m)^  version: '(.*)'", (root / "meson.build").read_text(encoding="utf-8"))[0]
    config["extra"]["files"] = [shipped_file(title, root / path) for title, path in SETTINGS.items()] + [
        shipped_file(f"Example: {path.relative_to(root / 'etc/examples')}", path) for path in sorted(root.glob("etc/examples/**/*.yaml"))]


def on_page_markdown(markdown: str, **_: Any) -> str:
    """Python-Markdown wants four spaces before the content of a list item. GitHub wants as many as its marker is wide."""
    lines, indent, is_code = [], "", False
    for line in markdown.splitlines():
        if indent and line.startswith(indent):
            line = "    " + line.removeprefix(indent)
        elif line and not is_code:
            item = re.match(r"(\d+\.|-) ", line)
            indent = " " * item.end() if item else ""
        is_code ^= line.lstrip().startswith("```")
        lines.append(line)
    return "\n".join(lines)


def plain(markup: str) -> str:
    return " ".join(html.unescape(re.sub(r"(?s)<!--.*?-->|<[^>]*>", "", markup)).split())


def on_page_content(markup: str, page: Any, **_: Any) -> None:
    for anchor, heading, text in re.findall(r'(?s)<h\d id="([^"]*)">(.*?)</h\d>(.*?)(?=<h\d id=|\Z)', markup):
        names = re.findall(r"<tr>\s*<td><code>([^<:]+)", text.lower())
        sections.append((f"{page.url}#{anchor}", page.title, plain(heading), plain(text), names))


def on_post_build(config: Any) -> None:
    """A script and not JSON, because a page that is opened as a file may not fetch."""
    Path(config["site_dir"], "sections.js").write_text(f"const SECTIONS = {json.dumps(sections)};\n", encoding="utf-8")
