"""Makes a site from pages that are written for GitHub (see mkdocs.yml)."""

import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
# Code spans match too, without a path, so that examples of links stay as they are.
LINK = re.compile(r"`[^`\n]*`|\[(?P<text>[^\[\]]*)\]\((?!\w+:|#)(?P<path>[^)\s#]+)(?P<anchor>#[^)\s]*)?\)")
LIST_ITEM = re.compile(r"(- |\d+\. )")


def target_of(page: Path, link: re.Match[str]) -> Path | None:
    """The file or folder that a link names. None for an address of the board, as in the help."""
    return None if link["path"].startswith("/") else (page.parent / link["path"]).resolve()


def targets_in(page: Path, text: str) -> list[Path]:
    return [target for link in LINK.finditer(text) if link["path"] and (target := target_of(page, link))]


def site_path(file: Path) -> str:
    """Files outside the manual are in source/. Code gets the ending .txt, so that browsers show it."""
    if file.is_relative_to(DOCS):
        return file.relative_to(DOCS).as_posix()
    ending = "" if file.suffix in (".md", ".png", ".svg") else ".txt"
    return f"source/{file.relative_to(ROOT).as_posix()}{ending}"


def on_config(config: MkDocsConfig) -> None:
    """The navigation has the sections of the index, and each page where the index first names it."""
    index = DOCS / "README.md"
    listed = {index}
    config.nav = [{"Contents": "README.md"}]
    for section in index.read_text("utf-8").split("\n## ")[1:]:
        entries: list[str | dict[str, list[str]]] = []
        for page in targets_in(index, section):
            if page in listed:
                continue
            listed.add(page)
            if page.name == "README.md" and page.parent.parent == DOCS:
                others = sorted(set(page.parent.glob("*.md")) - {page})
                title = page.read_text("utf-8").partition("\n")[0].removeprefix("# ")
                entries.append({title: [site_path(file) for file in [page, *others]]})
            else:
                entries.append(site_path(page))
        config.nav.append({section.partition("\n")[0]: entries})


def on_files(files: Files, config: MkDocsConfig) -> Files:
    """Adds the linked files outside the manual, so that the site needs no address of a repository."""
    pages = sorted(DOCS.rglob("*.md"))
    while pages:
        page = pages.pop()
        for target in targets_in(page, page.read_text("utf-8")):
            if not target.is_file() or files.get_file_from_path(site_path(target)):
                continue
            file = File(site_path(target), str(ROOT), config.site_dir, config.use_directory_urls)
            file.abs_src_path = str(target)
            files.append(file)
            if target.suffix == ".md":
                pages.append(target)
    return files


def indent_lists(markdown: str) -> str:
    """GitHub indents the contents of an item by the width of its marker. Python-Markdown needs four spaces."""
    lines = []
    width = 0
    for line in markdown.split("\n"):
        if item := LIST_ITEM.match(line):
            width = item.end()
        elif width and line.startswith(" " * width):
            line = "    " + line[width:]
        elif line:
            width = 0
        lines.append(line)
    return "\n".join(lines)


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    """Links lead to the files of the site. Those to folders and to the board become text."""
    source = Path(page.file.abs_src_path).resolve()

    def rewrite(link: re.Match[str]) -> str:
        if not link["path"]:
            return link[0]
        target = target_of(source, link)
        if target is None or target.is_dir():
            return link["text"]
        path = os.path.relpath(site_path(target), Path(page.file.src_uri).parent)
        return f"[{link['text']}]({path}{link['anchor'] or ''})"

    return indent_lists(LINK.sub(rewrite, markdown))
