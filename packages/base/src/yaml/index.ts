export { parseYamlFile, unifyYamlText, type YamlFault, yamlFaultOf } from "./yaml-file.js";
