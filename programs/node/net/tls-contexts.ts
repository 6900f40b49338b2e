/**
 * What a program has put into a secure context. OpenSSL does not hand most of it back, so it is noted on the way in.
 */
import { constants, X509Certificate } from "node:crypto";
import tls from "node:tls";
import type { Patches } from "../patches/patches.ts";

/** OpenSSL's side of `tls.createSecureContext`. */
export interface NativeContext {
  getCertificate(): Buffer | null;
  /** Each is 0 if there is no limit. */
  getMinProto(): number;
  getMaxProto(): number;
}

const SETTERS = ["setCert", "addCACert", "setOptions"] as const;

/** For each context, the arguments of all calls of these methods. */
const given = new WeakMap<NativeContext, { readonly setter: string; readonly value: unknown }[]>();

/** The newest comes first. Each has its number on the wire, and the option that turns it off. */
const VERSIONS = [
  ["TLSv1.3", 0x304, constants.SSL_OP_NO_TLSv1_3],
  ["TLSv1.2", 0x303, constants.SSL_OP_NO_TLSv1_2],
  ["TLSv1.1", 0x302, constants.SSL_OP_NO_TLSv1_1],
  ["TLSv1", 0x301, constants.SSL_OP_NO_TLSv1],
] as const;

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

let prototype: object | undefined;

export function patchContexts(patches: Patches): void {
  // An empty list keeps Node from loading its own authorities.
  prototype ??= Object.getPrototypeOf(tls.createSecureContext({ ca: [] }).context) as object;
  for (const setter of SETTERS) {
    patches.replace(prototype, setter, function (this: NativeContext, _, [value]: unknown[], real) {
      const result = real.call(this, value);
      given.set(this, [...(given.get(this) ?? []), { setter, value }]);
      return result;
    });
  }
}

function valuesOf(context: NativeContext, wanted: (typeof SETTERS)[number]): unknown[] {
  return (given.get(context) ?? []).flatMap(({ setter, value }) => (setter === wanted ? [value] : []));
}

function certificatesOf(context: NativeContext, setter: "setCert" | "addCACert"): X509Certificate[] {
  const text = valuesOf(context, setter).map((value) => Buffer.from(value as string).toString());
  return (text.join("\n").match(PEM) ?? []).map((pem) => new X509Certificate(pem));
}

/** Returns the versions of TLS that a context allows, the newest first. */
export function versionsOf(context: NativeContext): string[] {
  const [min, max] = [context.getMinProto(), context.getMaxProto() || Infinity];
  const isOff = (option: number): boolean => valuesOf(context, "setOptions").some((all) => Number(all) & option);
  return VERSIONS.flatMap(([name, number, option]) => (number < min || number > max || isOff(option) ? [] : name));
}

/** Returns the certificates that a context shows to its peer: its own, and then those of its issuers. */
export function shownBy(context: NativeContext): X509Certificate[] {
  const own = context.getCertificate();
  if (own === null) return [];
  const listed = certificatesOf(context, "setCert");
  // Without a chain of its own, OpenSSL builds one from the authorities that it trusts.
  return chainOf([new X509Certificate(own), ...listed], listed.length > 1 ? undefined : context);
}

/** Follows the issuers of the first certificate, among the others and the authorities that a context trusts. */
export function chainOf(shown: readonly X509Certificate[], context: NativeContext | undefined): X509Certificate[] {
  const known = [...shown, ...(context === undefined ? [] : certificatesOf(context, "addCACert"))];
  const chain = new Set(shown.slice(0, 1));
  for (const certificate of chain) {
    const issuer = known.find((each) => isIssuedBy(certificate, each));
    if (issuer !== undefined && !isIssuedBy(certificate, certificate)) chain.add(issuer);
  }
  return [...chain];
}

/** Whether a chain ends at a root that the option `ca` of a context names. */
export function isTrusted(chain: readonly X509Certificate[], context: NativeContext): boolean {
  const root = chain.at(-1);
  if (root === undefined || !isIssuedBy(root, root)) return false;
  return certificatesOf(context, "addCACert").some(({ raw }) => raw.equals(root.raw));
}

/** Returns a chain as `getPeerCertificate(true)` does: each has its `issuerCertificate`, and a root is its own. */
export function linkedObjects(chain: readonly X509Certificate[]): object {
  const objects = chain.map((certificate) => certificate.toLegacyObject());
  for (const [index, certificate] of chain.entries()) {
    const issuerCertificate = objects[isIssuedBy(certificate, certificate) ? index : index + 1];
    if (issuerCertificate !== undefined) Object.assign(objects[index] as object, { issuerCertificate });
  }
  return objects[0] ?? {};
}

function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey);
}
