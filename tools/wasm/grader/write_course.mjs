// Writes docs/course into the static site. tools/dev/play_site calls it.
//
//   node write_course.mjs SITE REVISION MANUAL
import { join } from "node:path";
import { bundle, escaped, htmlOf, page, read, root, write } from "./site_parts.mjs";

const [site, revision, manual] = process.argv.slice(2);
const folder = join(site, "course");

// The table in the course's README has the chapters in their order.
const rows = read(root, "docs/course/README.md").matchAll(/^[|] \[(.+?)\]\((\w+)[.]md\)/gm);
const chapters = [
  { title: "A course on Raft", source: "README", file: "index.html" },
  ...[...rows].map(([, title, source]) => ({ title, source, file: `${source}.html` })),
];

function navigation(current) {
  const link = (chapter) =>
    `<a href="${chapter.file}"${chapter === current ? ' aria-current="page"' : ""}>` +
    `${escaped(chapter.title)}</a>`;
  return `<div class="chapters" role="navigation">
<a href="../index.html" target="_top">All systems</a>
${chapters.map(link).join("\n")}
<a class="editor" href="../exercise.html?exercise=raft" target="_top">Open the editor</a>
</div>`;
}

for (const chapter of chapters) {
  const text = htmlOf(`docs/course/${chapter.source}.md`, { up: "../", manual });
  const body = `${navigation(chapter)}\n<article class="chapter prose">\n${text}</article>`;
  write(join(folder, chapter.file), page({ title: chapter.title, name: "course", revision, body }));
}
bundle("web/src/course_main.ts", join(folder, "course.js"));
bundle("web/src/style/course_index.css", join(folder, "course.css"));
