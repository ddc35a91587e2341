// @ts-check
/**
 * The site's input: the README, and all files that its links reach. The repository has no public
 * address to link to, so a linked source file or folder becomes a page, too.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";

const PICTURE = /\.(?:png|svg)$/;
/** Matches code first, so that links inside it stay as they are. */
const CODE_OR_LINK = /^ *```[^]*?^ *```$|`[^`]+`|(?<=\]\()([^\s):#]+)(?=[#)])/gm;
const TWO_PICTURES = /<picture>[^]*?srcset="(.+?)"[^]*?src="(.+?)" alt="(.+?)"[^]*?<\/picture>/g;
const HIGHLIGHTED = ["ts", "mjs", "yaml", "sh"];

/**
 * Returns the content of each file by its path in the site. Throws if a linked file is missing.
 * @param {string} root
 */
export function collectPages(root) {
  /** @type {Map<string, string | Buffer>} */
  const files = new Map();
  const reached = new Set(["README.md"]);
  for (const path of reached) {
    if (PICTURE.test(path)) {
      files.set(path, readFileSync(join(root, path)));
      continue;
    }
    const page = readPage(root, path).replaceAll(CODE_OR_LINK, (text, link) => {
      if (link === undefined) return text;
      const target = join(dirname(path), link, ".");
      if (!existsSync(join(root, target))) throw new Error(`${path}: ${link} does not exist`);
      reached.add(target);
      return `./${relative(dirname(path), sitePathOf(target))}`;
    });
    files.set(sitePathOf(path), page);
  }
  return files;
}

/** @param {string} path in the repository */
export function sitePathOf(path) {
  if (PICTURE.test(path)) return path;
  if (path.endsWith(".md")) return path.replace(/README\.md$/, "index.md");
  return `${path.replaceAll(".", "-")}-source.md`;
}

/** @param {string} root @param {string} path */
function readPage(root, path) {
  const file = join(root, path);
  const head = `# ${path}\n\n`;
  if (statSync(file).isDirectory()) {
    const names = readdirSync(file).filter((name) => !/^(?:\.|(?:dist|node_modules)$)/.test(name));
    return `${head}This folder of the repository has:\n\n- \`${names.join("`\n- `")}\`\n`;
  }
  const text = readFileSync(file, "utf8");
  // site/style.css shows the picture that fits the theme.
  if (path.endsWith(".md")) return text.replaceAll(TWO_PICTURES, "![$3]($1)![$3]($2)");
  const language = HIGHLIGHTED.find((one) => extname(path) === `.${one}`) ?? "text";
  return `${head}<div data-pagefind-ignore>\n\n\`\`\`${language}\n${text.trimEnd()}\n\`\`\`\n\n</div>\n`;
}
