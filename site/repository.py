"""An MkDocs hook that gives the site the repository's layout, so that the same links work in both."""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

SITE = Path(__file__).resolve().parent
ROOT = SITE.parent
CONTENT = [
    "*.md", "benchmarks/*.md", "examples/*/README.md", "examples/*/*.svg",
    "docs/**/*.md", "docs/**/*.svg", "docs/**/*.png",
]
RELATIVE_LINK = re.compile(r"(?<=\]\()[^)#:]+(?=\))")


def on_files(files, config):
    """Adds the pages and their pictures, the Javadoc, and a page for each source file that a page links to."""
    for directory, patterns in (ROOT, CONTENT), (SITE / "target", ["javadoc/**/*"]):
        for path in (path for pattern in patterns for path in directory.glob(pattern) if path.is_file()):
            files.append(File(str(path.relative_to(directory)), str(directory), config.site_dir, True))

    sources = {
        target_of(link, page)
        for page in files.documentation_pages()
        for link in RELATIVE_LINK.findall(page.content_string)
    }
    for source in sorted(sources - files.src_uris.keys()):
        if (ROOT / source).is_file():
            files.append(File.generated(config, page_of(source), content=listing(source)))


def on_page_markdown(markdown, page, config, files):
    """Points links to source files at their pages, and limits the search to the pages of the navigation."""
    if page.file.inclusion.is_not_in_nav():
        page.meta["search"] = {"exclude": True}

    def relink(link):
        source_page = page_of(target_of(link[0], page.file))
        return "../" * page.file.src_uri.count("/") + source_page if source_page in files.src_uris else link[0]

    return RELATIVE_LINK.sub(relink, markdown)


def target_of(link, page):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page.src_uri), link))


def page_of(source):
    return f"source/{source}.md"


def listing(source):
    path = ROOT / source
    return f"# {path.name}\n\n`{source}`\n\n`````{path.suffix[1:]}\n{path.read_text(encoding='utf-8')}\n`````\n"
