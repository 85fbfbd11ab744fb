// The security policy lets the browser register a worker only if its address comes from a Trusted Types policy.
interface Policies {
  createPolicy: (name: string, rules: Policy) => Policy;
}

interface Policy {
  createScriptURL: (address: string) => string;
}

export const workerAddress = (address: string): string =>
  (window as { trustedTypes?: Policies }).trustedTypes
    ?.createPolicy("worker", { createScriptURL: (trusted) => trusted })
    .createScriptURL(address) ?? address;
