import { expect, it } from "vitest";
import { findForeignSettings } from "./foreign-annotations.ts";

const NGINX = "nginx.ingress.kubernetes.io";
const TRAEFIK = "traefik.ingress.kubernetes.io";

function annotationEffect(key: string, value: string): string {
  const {
    nginx: _nginx,
    users: _users,
    protectedBy: _keys,
    ...settings
  } = findForeignSettings({ metadata: { annotations: { [key]: value } }, spec: {} });
  const found = Object.entries(settings).filter(([, one]) =>
    typeof one === "boolean" ? one : one.length > 0,
  );
  return found.map(([name]) => name).join() || "nothing";
}

it.each([
  [`${NGINX}/auth-type`, "basic", "closedBy"],
  [`${NGINX}/auth-tls-secret`, "shop/ca", "closedBy"],
  [`${NGINX}/configuration-snippet`, "deny all;", "closedBy"],
  [`${NGINX}/ssl-passthrough`, "true", "closedBy"],
  [`${NGINX}/enable-modsecurity`, "false", "nothing"],
  [`${NGINX}/whitelist-source-range`, "10.0.0.0/8, ::1", "allowLists"],
  [`${NGINX}/allowlist-source-range`, "10.0.0.0/33", "closedBy"],
  [`${NGINX}/denylist-source-range`, "10.0.0.1", "denied"],
  [`${NGINX}/limit-whitelist`, "10.0.0.1", "ignored"],
  [`${NGINX}/force-ssl-redirect`, "true", "needsHttps"],
  [`${NGINX}/ssl-redirect`, "true", "nothing"],
  [`${NGINX}/proxy-ssl-verify`, "on", "closedBy"],
  [`${NGINX}/proxy-ssl-verify`, "off", "nothing"],
  [`${NGINX}/proxy-ssl-verify-depth`, "2", "ignored"],
  ["haproxy.org/server-ca", "shop/ca", "closedBy"],
  ["ingress.kubernetes.io/secure-verify-ca-secret", "ca", "closedBy"],
  ["ingress.pomerium.io/tls_custom_ca_secret", "ca", "closedBy"],
  ["ingress.pomerium.io/tls_skip_verify", "true", "ignored"],
  ["appgw.ingress.kubernetes.io/appgw-trusted-root-certificate", "ca", "closedBy"],
  ["appgw.ingress.kubernetes.io/use-private-ip", "true", "closedBy"],
  [`${NGINX}/limit-rps`, "8", "ignored"],
  [`${NGINX}/auth-type`, "digest", "closedBy"],
  [`${NGINX}/auth-secret`, "users", "closedBy"],
  [`${NGINX}/proxy-body-size`, "8M", "nothing"],
  [`${NGINX}/proxy-body-size`, "8Mi", "invalid"],
  [`${NGINX}/proxy-read-timeout`, "60s", "invalid"],
  [`${NGINX}/permanent-redirect`, "https://a.test$request_uri", "nothing"],
  [`${NGINX}/permanent-redirect`, "a.test", "invalid"],
  [`${NGINX}/permanent-redirect-code`, "308", "ignored"],
  [`${NGINX}/rewrite-target`, "/$remote_user", "closedBy"],
  [`${NGINX}/rewrite-target`, "/a\r\nb: c", "closedBy"],
  [`${NGINX}/backend-protocol`, "FCGI", "invalid"],
  [`${NGINX}/upstream-vhost`, "a\r\nb: c", "invalid"],
  [`${NGINX}/x-forwarded-prefix`, "/app", "ignored"],
  [`${NGINX}/cors-allow-origin`, "*", "ignored"],
  [`${NGINX}/app-root`, "/", "invalid"],
  [`${NGINX}/canary-weight`, "10", "ignored"],
  [`${TRAEFIK}/router.middlewares`, "shop-login@kubernetescrd", "closedBy"],
  [`${TRAEFIK}/router.tls.options`, "shop-clients@kubernetescrd", "closedBy"],
  [`${TRAEFIK}/router.entrypoints`, "office", "closedBy"],
  [`${TRAEFIK}/router.entrypoints`, "websecure", "needsHttps"],
  [`${TRAEFIK}/router.entrypoints`, "web,websecure", "nothing"],
  ["haproxy.org/allow-list", "10.0.0.0/8", "allowLists"],
  ["haproxy.org/deny-list", "patterns/banned", "closedBy"],
  ["haproxy-ingress.github.io/config-backend", "http-request deny", "closedBy"],
  ["ingress.kubernetes.io/auth-secret", "users", "closedBy"],
  ["nginx.org/location-snippets", "deny all;", "closedBy"],
  ["konghq.com/plugins", "key", "closedBy"],
  ["alb.ingress.kubernetes.io/scheme", "internal", "closedBy"],
  ["alb.ingress.kubernetes.io/ssl-policy", "any", "ignored"],
  ["ingress.pomerium.io/allowed_domains", "[example.com]", "closedBy"],
  ["kubernetes.io/ingress.allow-http", "false", "needsHttps"],
  ["kubernetes.io/ingress.class", "sagong", "nothing"],
  ["cert-manager.io/cluster-issuer", "auth", "nothing"],
  ["example.com/author", "shop", "nothing"],
])("findForeignSettings() reads %s: %s as %s", (key, value, expected) => {
  expect(annotationEffect(key, value)).toBe(expected);
});

it.each([
  [{}, true],
  [{ [`${NGINX}/ssl-redirect`]: "false" }, false],
])("an ingress with passwords, TLS and the annotations %j needs HTTPS: %s", (more, needsHttps) => {
  const annotations = { [`${NGINX}/auth-type`]: "basic", [`${NGINX}/auth-secret`]: "a", ...more };
  const ingress = { metadata: { annotations }, spec: { tls: [{ secretName: "tls" }] } };
  expect(findForeignSettings(ingress)).toMatchObject({ closedBy: [], needsHttps });
});
