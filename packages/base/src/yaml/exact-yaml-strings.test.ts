import { expect, it } from "vitest";
import { stringify } from "yaml";
import { KUBERNETES_YAML, parseKubernetesYaml } from "./kubernetes-yaml.ts";

// With the YAML library's default quoting, kubectl refused or misread each of these strings.
it.each([
  ["x\ny\u2028kind: Other\n", String.raw`"x\ny\u2028kind: Other\n"`],
  ["a\u0085b", String.raw`"a\u0085b"`],
  ["a\u007f\u009bb", String.raw`"a\u007f\u009bb"`],
  ["a\uffffb", String.raw`"a\uffffb"`],
  ["\ta\nb", String.raw`"\ta\nb"`],
  [" \n", String.raw`" \n"`],
])("YAML output escapes %j in keys and in values", (text, written) => {
  const yaml = stringify({ [text]: text }, KUBERNETES_YAML);
  expect(yaml).toBe(`${written}: ${written}\n`);
  expect(parseKubernetesYaml(yaml)).toEqual({ [text]: text });
});
