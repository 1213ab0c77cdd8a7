"""Lets MkDocs build the manual's pages, which are written in GitHub's Markdown."""

import re
from pathlib import Path
from typing import Any


def on_config(config: Any) -> None:
    """The menu has the order of the index's table, so a new page needs no entry here."""
    index = Path(config["docs_dir"], "README.md").read_text(encoding="utf-8")
    rows = "".join(line for line in index.splitlines() if line.startswith("|"))
    config["nav"] = ["README.md", *dict.fromkeys(re.findall(r"\]\(([\w-]+\.md)\)", rows + index))]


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
