"""Copies the site's pages into target/pages, in the repository's layout, so that the same links work in both places."""

import os
import re
import shutil
import sys
from pathlib import Path

SITE = Path(__file__).resolve().parent
ROOT = SITE.parent
STAGE = SITE / "target/pages"

PAGES = ["*.md", "docs/**/*.md", "benchmarks/*.md", "examples/*/README.md"]
# Readers reach these pages by links only, and the search leaves them out.
OUTSIDE_NAVIGATION = re.compile(r"(ARCHITECTURE|CONTRIBUTING|RELEASING|SECURITY)\.md|docs/decisions/|examples/")
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"
LINKED_FILE = re.compile(r"(?<=\]\()[^)#:\s]+(?=[)#])")

problems = []


def stage_page(page, navigation):
    name = page.relative_to(ROOT).as_posix()
    text = LINKED_FILE.sub(lambda link: stage_target(link[0], page), page.read_text("utf-8"))
    if OUTSIDE_NAVIGATION.match(name):
        text = NOT_SEARCHED + text
    elif name not in navigation:
        problems.append(f"{name} is missing from the navigation in site/mkdocs.yml")
    staged(name).write_text(text, "utf-8")


def stage_target(link, page):
    """Stages the picture or the source file that a link leads to, and returns the link for the site."""
    target = (page.parent / link).resolve()
    if not target.is_file():
        problems.append(f"{page.relative_to(ROOT)} links to {link}, which is not a file")
        return link
    name = target.relative_to(ROOT).as_posix()
    if target.suffix in (".svg", ".png"):
        shutil.copy(target, staged(name))
    elif target.suffix != ".md":  # a browser would download a source file, so it becomes a page
        listing = f"# {target.name}\n\n`{name}`\n\n`````{target.suffix[1:]}\n{target.read_text('utf-8')}\n`````\n"
        staged(f"source/{name}.md").write_text(NOT_SEARCHED + listing, "utf-8")
        return os.path.relpath(ROOT / f"source/{name}.md", page.parent)
    return link


def staged(name):
    (STAGE / name).parent.mkdir(parents=True, exist_ok=True)
    return STAGE / name


def main():
    shutil.rmtree(STAGE, ignore_errors=True)
    shutil.copytree(SITE / "assets", STAGE)
    navigation = re.findall(r"(?m)^ +- .*?(\S+\.md)$", (SITE / "mkdocs.yml").read_text("utf-8"))
    for name in navigation:
        if not (ROOT / name).is_file():
            problems.append(f"site/mkdocs.yml lists {name}, which is not a file")
    for pattern in PAGES:
        for page in ROOT.glob(pattern):
            stage_page(page, navigation)
    sys.exit("\n".join(problems) or 0)


main()
