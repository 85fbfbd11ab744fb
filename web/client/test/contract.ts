// Builds messages from the compiled contract, so that a test meets each new field.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type DescField, type DescMessage, createFileRegistry, fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";

export type Message = Record<string, unknown>;

const compiled = readFileSync(join(import.meta.dirname, "../../services/gateway/apidoc/api.binpb"));
const contract = createFileRegistry(fromBinary(FileDescriptorSetSchema, compiled));

export function messageType(name: string): DescMessage {
  const type = contract.getMessage(name);
  if (!type) throw new Error(`the contract has no message ${name}`);
  return type;
}

// Maps and times count as plain values.
export const nestedType = ({ fieldKind, message }: DescField): DescMessage | undefined =>
  fieldKind !== "map" && message?.typeName.startsWith("tavolo.") ? message : undefined;

// withEveryField gives each plain field its own name as its value, whatever its type.
export function withEveryField(type: DescMessage, parents: DescMessage[] = []): Message {
  if (parents.includes(type)) return {};

  const fields = type.fields.map((field) => {
    const nested = nestedType(field);
    const value = nested ? withEveryField(nested, [...parents, type]) : field.jsonName;
    return [field.jsonName, field.fieldKind === "list" ? [value] : value];
  });
  return Object.fromEntries(fields);
}
