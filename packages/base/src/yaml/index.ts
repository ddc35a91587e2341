export {
  parseYamlFile,
  normalizeYamlText,
  withoutQuotedYaml,
  type YamlProblem,
  findYamlProblem,
} from "./yaml-file.js";
