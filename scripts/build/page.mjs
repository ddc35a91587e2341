// @ts-check
/** Builds the page of the web console if a source has changed. */
import { buildPage } from "./build-page.mjs";
import { isCurrent } from "./last-change.mjs";
import { root } from "../lib/prepare.mjs";

// The build writes the icon last.
if (!isCurrent(`${root}node_modules/.cache/sagong-page/icon.svg`)) await buildPage();
