// @ts-check
/** The operator's webhooks: conversion of websites between versions, and validation of sites. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { json } from "node:stream/consumers";

const GROUP = "sites.example.com";
/** Annotation in which v1alpha1 stores pages that it has no field for. */
const OTHER_PAGES = `${GROUP}/pages`;

/**
 * @param {string} folder of `tls.crt` and `tls.key`
 * @param {string} host
 */
export async function serveWebhooks(folder, host) {
  const [cert, key] = ["crt", "key"].map((end) => readFileSync(`${folder}/tls.${end}`));
  const server = createServer({ cert, key }, async (request, response) => {
    const path = request.url?.replace(/\?.*/, "");
    if (path === "/readyz") return response.end("ok");
    const review = /** @type {any} */ (await json(request));
    const answer =
      path === "/convert" ? convertAll(review.request) : reviewAdmission(review.request);
    const { apiVersion, kind, request: asked } = review;
    response.setHeader("content-type", "application/json");
    return response.end(
      JSON.stringify({ apiVersion, kind, response: { uid: asked.uid, ...answer } }),
    );
  });
  server.listen(9443, host);
  await once(server, "listening");
}

/** @param {{ object: any }} request of an AdmissionReview */
function reviewAdmission({ object }) {
  const rude = Object.entries(object.spec.pages).find(([, text]) => text.includes("damn"));
  if (!rude) return { allowed: true };
  return { allowed: false, status: { code: 422, message: `page ${rude[0]} is rude` } };
}

/** @param {{ objects: any[], desiredAPIVersion: string }} request of a ConversionReview */
function convertAll({ objects, desiredAPIVersion }) {
  const into = desiredAPIVersion === `${GROUP}/v1` ? toV1 : toV1Alpha1;
  const convertedObjects = objects.map((object) => ({
    ...object,
    ...into(object),
    apiVersion: desiredAPIVersion,
  }));
  return { result: { status: "Success" }, convertedObjects };
}

/** @param {any} object of v1alpha1 */
function toV1({ metadata, spec }) {
  const { [OTHER_PAGES]: rest = "{}", ...annotations } = metadata.annotations ?? {};
  const { pages, ...others } = JSON.parse(rest);
  return {
    metadata: { ...metadata, annotations },
    spec: { ...others, pages: { ...pages, index: spec.text } },
  };
}

/** @param {any} object of v1 */
function toV1Alpha1({ metadata, spec }) {
  const { index, ...pages } = spec.pages;
  const rest = JSON.stringify({ ...spec, pages });
  return {
    metadata: { ...metadata, annotations: { ...metadata.annotations, [OTHER_PAGES]: rest } },
    spec: { text: index },
  };
}
