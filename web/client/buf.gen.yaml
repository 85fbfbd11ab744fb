# Types of the contract for TypeScript: type-only, so that nothing of them is in what a browser loads. `npm run gen` writes src/gen.
version: v2
plugins:
  - local: [node_modules/.bin/protoc-gen-es]
    out: src/gen
    opt: [target=dts, json_types=true, import_extension=none]
inputs:
  - directory: ../..
    paths: [../../proto/tavolo/api/v1/account.proto, ../../proto/tavolo/api/v1/agreement.proto, ../../proto/tavolo/api/v1/arrival.proto, ../../proto/tavolo/api/v1/handover.proto, ../../proto/tavolo/api/v1/asking.proto, ../../proto/tavolo/api/v1/themes.proto, ../../proto/tavolo/api/v1/blind.proto, ../../proto/tavolo/api/v1/commitments.proto, ../../proto/tavolo/api/v1/console.proto, ../../proto/tavolo/api/v1/draft.proto, ../../proto/tavolo/api/v1/erasure.proto, ../../proto/tavolo/api/v1/home.proto, ../../proto/tavolo/api/v1/evidence.proto, ../../proto/tavolo/api/v1/feed.proto, ../../proto/tavolo/api/v1/group.proto, ../../proto/tavolo/api/v1/headline.proto, ../../proto/tavolo/api/v1/latechange.proto, ../../proto/tavolo/api/v1/login.proto, ../../proto/tavolo/api/v1/ownyear.proto, ../../proto/tavolo/api/v1/personroles.proto, ../../proto/tavolo/api/v1/path.proto, ../../proto/tavolo/api/v1/person.proto, ../../proto/tavolo/api/v1/preview.proto, ../../proto/tavolo/api/v1/marks.proto, ../../proto/tavolo/api/v1/notes.proto, ../../proto/tavolo/api/v1/passkey.proto, ../../proto/tavolo/api/v1/readers.proto, ../../proto/tavolo/api/v1/record.proto, ../../proto/tavolo/api/v1/request.proto, ../../proto/tavolo/api/v1/right.proto, ../../proto/tavolo/api/v1/roles.proto, ../../proto/tavolo/command/v1, ../../proto/tavolo/event/v1, ../../proto/tavolo/feed/v1]
