/** Standalone pod templates, for controllers that refer to one. */
import type { PodTemplate } from "../../gen/core-v1.ts";
import { POD_TEMPLATES } from "../../resources.ts";
import { checkPodTemplate } from "../../types/pod-template.ts";
import { column, labelsText, listText, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy, templateWarnings } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const POD_TEMPLATE: KindDefinition<PodTemplate> = {
  ...POD_TEMPLATES,
  singular: "podtemplate",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "podtemplates" },
  defaults: (template) => template,
  strategy: {
    ...clientOwnedStrategy<PodTemplate>(),
    returnsDeleted: true,
    generationOf: ({ template }) => template ?? {},
  },
  rules: {
    ...METADATA_ONLY,
    always: ({ template }, errors) => {
      checkPodTemplate(template ?? {}, "template", errors);
    },
  },
  warnings: ({ metadata, template }, before) =>
    templateWarnings(
      { metadata, spec: { template } },
      before && { metadata, spec: { template: before.template } },
      "template.",
    ),
  columns: [
    NAME,
    column("Containers", ({ template }) =>
      listText((template?.spec?.containers ?? []).map(({ name }) => name)),
    ),
    column("Images", ({ template }) =>
      listText((template?.spec?.containers ?? []).map(({ image = "" }) => image)),
    ),
    column("Pod Labels", ({ template }) => labelsText(template?.metadata?.labels)),
  ],
  selectableFields: [],
};
