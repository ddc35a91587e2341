// @ts-check
/**
 * Draws ratios as an SVG without scripts, fonts, styles or a background. The colours are
 * readable on white and on dark pages, because an image cannot know its background.
 *
 * The scale is logarithmic, so that twice as fast and half as fast have the same distance from
 * equal.
 */

/**
 * @typedef {object} Bar
 * @property {string} title
 * @property {number} ratio above 1 if Sagong is better
 * @property {number | undefined} [goal]
 * @property {boolean | undefined} [isReached]
 */

const WIDTH = 880;
const LABEL_WIDTH = 390;
const VALUE_WIDTH = 84;
const ROW_HEIGHT = 24;
const BAR_HEIGHT = 14;
const HEAD_HEIGHT = 64;
const GROUP_HEIGHT = 40;
const FOOT_HEIGHT = 34;
/** The scale covers at least the ratios from 0.5 to 8, in powers of two. */
const DOUBLINGS = { least: -1, most: 3 };
/** Each colour has a contrast of at least 4 to 1 on white and on GitHub's dark page. */
const COLOR = {
  text: "#7d8590",
  better: "#2f81f7",
  worse: "#d1702a",
  goal: "#8250df",
};
const FONT = "font-family=\"system-ui, -apple-system, 'Segoe UI', Helvetica, Arial, sans-serif\"";

/** @param {{ title: string, groups: readonly { title: string, bars: readonly Bar[] }[], footer: string }} chart */
export function ratioChartSvg({ title, groups, footer }) {
  const all = groups.flatMap(({ bars }) => bars);
  const scale = scaleOf(all.map(({ ratio }) => ratio));
  const height = HEAD_HEIGHT + groups.length * GROUP_HEIGHT + all.length * ROW_HEIGHT + FOOT_HEIGHT;
  const parts = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img" ${FONT} font-size="13">`,
    `<title>${escape(title)}</title>`,
    label(0, 18, title, 'font-size="16" font-weight="600"'),
    label(
      0,
      38,
      "Sagong is better to the right of 1×. Medians on the same machine, with fsync on.",
    ),
  ];
  let y = HEAD_HEIGHT;
  for (const group of groups) {
    parts.push(label(0, y + 26, group.title, 'font-weight="600"'));
    parts.push(...grid(scale, y + 26, y + GROUP_HEIGHT + group.bars.length * ROW_HEIGHT));
    y += GROUP_HEIGHT;
    for (const one of group.bars) {
      parts.push(...bar(one, scale, y));
      y += ROW_HEIGHT;
    }
  }
  parts.push(label(0, y + 24, footer, 'font-size="11"'));
  return `${parts.join("\n")}\n</svg>\n`;
}

/** @typedef {{ least: number, most: number, at: (ratio: number) => number }} Scale */

/** @param {readonly number[]} ratios @returns {Scale} */
function scaleOf(ratios) {
  const doublings = ratios.map((ratio) => Math.log2(ratio));
  const least = Math.floor(Math.min(DOUBLINGS.least, ...doublings));
  const most = Math.ceil(Math.max(DOUBLINGS.most, ...doublings));
  const width = WIDTH - LABEL_WIDTH - VALUE_WIDTH;
  const at = (/** @type {number} */ ratio) =>
    LABEL_WIDTH + ((Math.log2(ratio) - least) / (most - least)) * width;
  return { least, most, at };
}

/** @param {Scale} scale @param {number} top @param {number} bottom */
function grid(scale, top, bottom) {
  const lines = [];
  const step = scale.most - scale.least > 8 ? 2 : 1;
  for (let doubling = scale.least; doubling <= scale.most; doubling++) {
    if (doubling % step !== 0) continue;
    const x = round(scale.at(2 ** doubling));
    const isEven = doubling === 0;
    lines.push(
      `<line x1="${x}" y1="${top + 6}" x2="${x}" y2="${bottom}" stroke="${COLOR.text}" stroke-width="${isEven ? 1.5 : 1}" stroke-opacity="${isEven ? 0.9 : 0.25}"/>`,
      label(x, top, multiplierLabel(doubling), 'text-anchor="middle" font-size="11"'),
    );
  }
  return lines;
}

/** @param {number} doubling */
function multiplierLabel(doubling) {
  return doubling < 0 ? `1/${2 ** -doubling}×` : `${2 ** doubling}×`;
}

/** @param {Bar} bar @param {Scale} scale @param {number} y */
function bar({ title, ratio, goal, isReached }, scale, y) {
  const [even, end] = [scale.at(1), scale.at(ratio)];
  const top = y + (ROW_HEIGHT - BAR_HEIGHT) / 2;
  const x = round(Math.min(even, end));
  const width = round(Math.max(1, Math.abs(end - even)));
  const text = `${ratioText(ratio)}${isReached === undefined ? "" : isReached ? " ✓" : " ✗"}`;
  const parts = [
    label(LABEL_WIDTH - 14, y + 16, title, 'text-anchor="end"'),
    `<rect x="${x}" y="${top}" width="${width}" height="${BAR_HEIGHT}" rx="2" fill="${ratio >= 1 ? COLOR.better : COLOR.worse}"/>`,
    label(WIDTH - VALUE_WIDTH + 16, y + 16, text, 'font-weight="600"'),
  ];
  if (goal !== undefined && goal !== 1) {
    const at = round(scale.at(goal));
    parts.push(
      `<line x1="${at}" y1="${top - 3}" x2="${at}" y2="${top + BAR_HEIGHT + 3}" stroke="${COLOR.goal}" stroke-width="2"><title>goal: ${goal}×</title></line>`,
    );
  }
  return parts;
}

/** @param {number} ratio */
export function ratioText(ratio) {
  return `${ratio >= 9.95 ? ratio.toFixed(0) : ratio.toPrecision(2)}×`;
}

/** @param {import("./machine.mjs").Machine} machine */
export function machineLine({ cores, cpu, node, date }) {
  return `${date} · ${cores} cores (${cpu}) · Node ${node}`;
}

/** @type {(x: number, y: number, text: string, attributes?: string) => string} */
function label(x, y, text, attributes = "") {
  return `<text x="${x}" y="${y}" fill="${COLOR.text}" ${attributes}>${escape(text)}</text>`;
}

/** @param {number} value */
function round(value) {
  return Math.round(value * 10) / 10;
}

/** @param {string} text */
function escape(text) {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
