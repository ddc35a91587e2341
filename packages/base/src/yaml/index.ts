export {
  parseYamlFile,
  unifyYamlText,
  withoutQuotedYaml,
  type YamlFault,
  yamlFaultOf,
} from "./yaml-file.js";
