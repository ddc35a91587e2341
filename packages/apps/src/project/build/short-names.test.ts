import { describe, expect, it } from "vitest";
import { withDockerHub } from "./short-names.ts";

const HUB = 'unqualified-search-registries = ["docker.io"]\n';
const MIRROR = '\n[[registry]]\nprefix = "docker.io"\nlocation = "mirror.example.com"\n';

describe("withDockerHub()", () => {
  it("adds docker.io above the first TOML table if the registry list is missing or commented out", () => {
    const debian = `# unqualified-search-registries = ["example.com"]${MIRROR}`;
    expect(withDockerHub(debian)).toBe(HUB + debian);
  });

  it.each([
    "[]",
    '["registry.fedoraproject.org", "docker.io"]',
    "[\n  'quay.io', # [first]\n  'docker.io',\n]",
  ])("replaces the registry list %j", (list) => {
    expect(withDockerHub(`unqualified-search-registries = ${list}${MIRROR}`)).toBe(HUB + MIRROR);
  });

  it.each([
    'unqualified-search-registries = ["registry.example.com"]',
    'unqualified-search-registries = [\n"registry.example.com",\n# "docker.io"\n]',
    "[registries.search]\nregistries = ['docker.io']",
  ])("keeps the user's registry setting %j", (settings) => {
    expect(withDockerHub(settings)).toBeUndefined();
  });
});
