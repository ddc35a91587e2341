export { withExactStrings } from "./exact-yaml-strings.ts";
export { KUBERNETES_YAML, parseKubernetesYaml } from "./kubernetes-yaml.ts";
export {
  parseYamlDocuments,
  parseYamlFile,
  withoutQuotedYaml,
  type YamlOptions,
} from "./yaml-file.ts";
