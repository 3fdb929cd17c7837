"""MkDocs hooks that build the site from the repository's Markdown files, where they are."""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

TOP = Path(__file__).resolve().parents[2]
# Code comes first, so that a link inside it is not matched.
CODE_OR_LINK = re.compile(r"(?s:^```.*?^```$)|`[^`\n]*`|\]\((?P<target>[^)\s:#]+)(?=[)#])", re.M)
FOR_USERS = re.compile(r"docs/|(modules|recipes)/\w+/README|(examples/|engine/packages/)?README|engine/base/errors/")


def read(path):
    return (TOP / path).read_text(encoding="utf-8")


def resolve(page, target):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), target))


def site_path(path):
    """The source path of a file in the site. Code and directories get a page, and .github loses its dot."""
    return path.removeprefix(".") + ("" if path.endswith((".md", ".svg", ".png")) else ".md")


def with_site_links(page, linked):
    """Returns a page with its links adapted to the site, and appends their targets to `linked`."""

    def replace(match):
        if not match["target"]:
            return match[0]
        path = resolve(page, match["target"])
        if (TOP / path / "README.md").is_file():
            path += "/README.md"
        if (TOP / path).exists():  # MkDocs reports the others.
            linked.append(path)
        return "](" + posixpath.relpath(site_path(path), posixpath.dirname(site_path(page)) or ".")

    return CODE_OR_LINK.sub(replace, read(page))


def module_navigation():
    names = sorted(path.parent.name for path in TOP.glob("modules/*/README.md"))
    return [
        {name: [{f"{name} guide": f"modules/{name}/README.md"}, {f"{name} reference": f"docs/modules/{name}.md"}]}
        for name in names
    ]


def on_config(config):
    """Takes the navigation from the sections and lists of docs/README.md."""
    sections = {}
    for section in read("docs/README.md").split("\n## ")[1:]:
        items = "".join(re.findall(r"^- .*", section, re.M))
        sections[section.splitlines()[0]] = [
            {title: site_path(resolve("docs/README.md", target))}
            for title, target in re.findall(r"\[(.+?)\]\((.+?)\)", items)
        ]
    sections["Tools"] += module_navigation()
    config.nav = [{"Overview": "README.md"}, {"Contents": "docs/README.md"}]
    config.nav += [{title: pages} for title, pages in sections.items()]


def on_files(files, config):
    """Adds every file that links lead to, starting from the README."""
    pending = ["README.md"]
    while pending:
        path = pending.pop()
        if site_path(path) in files.src_uris:
            continue
        if path.endswith(".md"):
            content = with_site_links(path, pending)
        elif (TOP / path).is_dir():
            content = f"# {path}\n\n" + "".join(f"- `{entry.name}`\n" for entry in sorted((TOP / path).iterdir()))
        elif site_path(path).endswith(".md"):
            content = f"# {path}\n\n````{Path(path).suffix[1:]}\n{read(path)}````\n"
        else:
            content = (TOP / path).read_bytes()
        files.append(File.generated(config, site_path(path), content=content))


def on_page_markdown(markdown, page, **_):
    """Ranks the manual above the reference of modules and errors, and keeps the internals out of the search."""
    path = page.file.src_uri
    boost = {"docs": 2, "engine/base/errors": 0.5}.get(posixpath.dirname(path), 1)
    page.meta["search"] = {"exclude": not FOR_USERS.match(path), "boost": boost}
    return markdown


def on_page_content(html, **_):
    """Unescapes the pipes in a table's code spans, as GitHub does."""
    return re.sub(r"<td>.*</td>", lambda cell: cell[0].replace("\\|", "|"), html)
