/** JSONPath, as kubectl evaluates it. */
export { evaluatePath, renderTemplate, valueText } from "./eval-json-path.ts";
export {
  type JsonPath,
  JsonPathError,
  parseJsonPath,
  parseRelaxedPath,
  type TemplateNode,
} from "./parse-json-path.ts";
