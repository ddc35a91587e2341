import { generateX25519Identity } from "age-encryption";
import { expect, it } from "vitest";
import { encryptedFor } from "./age-encryption.ts";
import { bucketAddress, bucketStorage } from "./bucket-storage.ts";

const KEYS = { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "secret\r" };
const ENV = { ...KEYS, AWS_ENDPOINT_URL: "http://127.0.0.1:9000" };

it("bucketAddress() takes the service and the keys from the variables", () => {
  expect(bucketAddress("s3://backups/a/b/", ENV)).toEqual({
    endpoint: "http://127.0.0.1:9000/backups",
    prefix: "a/b/",
    region: "us-east-1",
    accessKeyId: "id",
    secretAccessKey: "secret",
  });
  expect(bucketAddress("s3://backups", { ...KEYS, AWS_REGION: "eu-west-1" })).toMatchObject({
    endpoint: "https://s3.eu-west-1.amazonaws.com/backups",
    prefix: "",
  });
});

it.each([
  ["gs://backups", ENV, 'is "gs://backups", expected a folder, or s3://BUCKET/PATH'],
  ["s3://backups/../other", ENV, "expected a folder, or s3://BUCKET/PATH"],
  ["s3://backups", { ...ENV, AWS_SECRET_ACCESS_KEY: "" }, "AWS_SECRET_ACCESS_KEY is not set"],
  ["s3://backups", { ...ENV, AWS_ENDPOINT_URL: "127.0.0.1" }, 'AWS_ENDPOINT_URL is "127.0.0.1"'],
])("bucketAddress() refuses %s with %j", (url, env, message) => {
  expect(() => bucketAddress(url, env)).toThrow(message);
});

it("encryptedFor() refuses a bucket without a public key, and never shows a secret one", async () => {
  const bucket = bucketStorage("s3://backups", ENV);
  await expect(encryptedFor([], bucket)).rejects.toThrow("is always encrypted");
  await expect(encryptedFor([await generateX25519Identity()], bucket)).rejects.toThrow(
    /^--recipient is a secret key, expected a public key/,
  );
});
