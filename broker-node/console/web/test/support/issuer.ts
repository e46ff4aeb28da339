// An identity provider whose keys are a file.
import { generateKeyPairSync, sign } from "node:crypto";
import { writeFileSync } from "node:fs";

const ISSUER = "https://issuer.test";
const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });

/** Writes the file, and returns the variables with which a broker trusts it. */
export function issuerSettings(file: string) {
  writeFileSync(file, JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }));
  return { THALWEG_OIDC_ISSUER: ISSUER, THALWEG_OIDC_AUDIENCE: "thalweg", THALWEG_OIDC_KEYS: file };
}

export function jwt(sub: string, seconds: number): string {
  const signed = [{ alg: "ES256" }, { iss: ISSUER, aud: "thalweg", sub, exp: Math.floor(Date.now() / 1000) + seconds }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}
