// Converts between the JSON of the server and the binary fields of WebAuthn. Browsers do this themselves only from
// Safari 18.4 and Chrome 129. Pages without the client have the same conversion in web/pages/public/pages.js.

type Descriptor = { id: string; type: "public-key" };

export interface OptionsJson {
  challenge: string;
  user?: { id: string };
  allowCredentials?: Descriptor[];
  excludeCredentials?: Descriptor[];
}

type Options = PublicKeyCredentialCreationOptions & PublicKeyCredentialRequestOptions;

const binaryFields = ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"];

const decode = (text: string) =>
  Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (letter) => letter.charCodeAt(0));

const encode = (data: ArrayBuffer) =>
  btoa(String.fromCharCode(...new Uint8Array(data)))
    .replace(/\+/g, "-")
    .replace(/\//g, "_")
    .replace(/=/g, "");

const decodeId = (value: { id: string }) => ({ ...value, id: decode(value.id) });

// decodeOptions returns the options for creating or using a passkey.
export function decodeOptions(json: OptionsJson): Options {
  return {
    ...json,
    challenge: decode(json.challenge),
    user: json.user && decodeId(json.user),
    allowCredentials: json.allowCredentials?.map(decodeId),
    excludeCredentials: json.excludeCredentials?.map(decodeId),
  } as unknown as Options;
}

// encodeCredential returns the browser's response as JSON for the server.
export function encodeCredential(credential: PublicKeyCredential): string {
  const source = credential.response as unknown as Record<string, ArrayBuffer | null | undefined>;
  const response: Record<string, unknown> = {
    transports: (credential.response as Partial<AuthenticatorAttestationResponse>).getTransports?.(),
  };
  for (const field of binaryFields) {
    const data = source[field];
    if (data) response[field] = encode(data);
  }

  return JSON.stringify({ id: credential.id, rawId: credential.id, type: credential.type, response });
}
