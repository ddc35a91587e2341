export {
  parseYamlFile,
  normalizeYamlText,
  withoutQuotedYaml,
  findYamlProblem,
} from "./yaml-file.ts";
