/** All webhooks of one kind, sorted by configuration name and prepared for matching against writes. */
import type { ResourceCatalogue, Stored } from "@sagong/api";
import type {
  MutatingWebhook,
  MutatingWebhookConfiguration,
  ValidatingWebhook,
  ValidatingWebhookConfiguration,
} from "@sagong/api/gen/admissionregistration-v1";
import { WriteMatcher } from "../matching/write-matcher.ts";
import { WriteKindCache, type KindOfWrite } from "../write-kind-cache.ts";

export type Webhook = MutatingWebhook | ValidatingWebhook;
export type Configuration = MutatingWebhookConfiguration | ValidatingWebhookConfiguration;

export interface PreparedWebhook {
  readonly webhook: Webhook;
  readonly configuration: string;
  /** Unique id of the webhook. */
  readonly id: string;
  readonly matcher: WriteMatcher;
}

export class WebhookList {
  readonly #concerned: WriteKindCache<readonly PreparedWebhook[]>;

  constructor(configurations: readonly Stored<Configuration>[], catalogue: ResourceCatalogue) {
    const hooks = configurations
      .toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
      .flatMap((configuration) => prepareWebhooks(configuration, catalogue));
    this.#concerned = new WriteKindCache((write) =>
      hooks.filter(({ matcher }) => matcher.mayMatch(write)),
    );
  }

  /** The webhooks that may apply to this kind of write. */
  of(write: KindOfWrite): readonly PreparedWebhook[] {
    return this.#concerned.of(write);
  }
}

function prepareWebhooks(
  { metadata, webhooks = [] }: Configuration,
  catalogue: ResourceCatalogue,
): PreparedWebhook[] {
  const { name: configuration = "" } = metadata;
  return webhooks.flatMap((webhook, i) => {
    const { rules = [], matchPolicy, namespaceSelector, objectSelector } = webhook;
    if (rules.length === 0) return []; // Unlike a policy, it matches nothing then.
    const match = { resourceRules: rules, matchPolicy, namespaceSelector, objectSelector };
    const matcher = new WriteMatcher(match, catalogue);
    return { webhook, configuration, id: `${configuration}/${webhook.name}/${i}`, matcher };
  });
}
