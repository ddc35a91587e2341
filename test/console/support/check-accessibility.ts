import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";
import { expect } from "vitest";

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");

/** The colour scheme changes only colours, so the other rules would repeat their results. */
const OPTIONS = { light: {}, dark: { runOnly: ["color-contrast", "link-in-text-block"] } };

/** A name in the topology has two boxes, so that it can lose its middle. axe takes them for two words. */
const RULES = [{ id: "label-content-name-mismatch", selector: ":not(.topology-member > a)" }];

/**
 * Expects that everything is usable with a screen reader and a keyboard, on large and small
 * screens, in light and dark mode.
 */
export async function checkAccessibility(page: Page): Promise<void> {
  await page.evaluate(readFileSync(AXE, "utf8"));
  await page.evaluate(`axe.configure(${JSON.stringify({ rules: RULES })})`);
  for (const colorScheme of ["light", "dark"] as const) {
    for (const width of [1_440, 390]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 900 });
      // Without `resultTypes`, axe describes each element that has passed.
      const options = JSON.stringify({ ...OPTIONS[colorScheme], resultTypes: ["violations"] });
      const found = await page.evaluate(`axe.run(${options}).then(({ violations }) => violations)`);
      expect(found, `${width} pixels, ${colorScheme}`).toEqual([]);
    }
  }
}
