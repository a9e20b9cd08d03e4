#!/usr/bin/env bash
# Verifies one stream of Muster's ledger without Muster's code: bash verify-stream.sh 'op#us-west-2#<operation>'
# The stream is whole if each event prints True and nothing else is printed. Its newest events may still be missing: docs/reference/ledger.md,
# section "Ledger verification". Needs Node, the AWS command line, and the rights that the section names.
set -euo pipefail
shopt -s nullglob
export STREAM=$1
REGION=$(cut -d '#' -f 2 <<<"$STREAM")
cd "$(mktemp -d)"

aws dynamodb query --region "$REGION" --table-name muster-ledger --consistent-read \
  --key-condition-expression '#s = :s' --expression-attribute-names '{"#s":"stream"}' \
  --expression-attribute-values "{\":s\":{\"S\":\"$STREAM\"}}" \
  --query 'Items[].[seq.N,mac.S,body.S]' --output json >stream.json

# Each event holds the MAC of the one before it (`prev`), and `seq` has no gaps.
node -e '
  const { createHash } = require("node:crypto"), { writeFileSync } = require("node:fs");
  const events = require("./stream.json");
  let prev = "";
  if (events.length === 0) console.log("NO EVENTS");
  events.forEach(([seq, mac, body], at) => {
    const event = JSON.parse(body);
    if (Number(seq) !== at + 1 || event.seq !== at + 1) console.log("GAP at", at + 1);
    if (event.prev !== prev) console.log("NOT CHAINED", seq);
    if (event.stream !== process.env.STREAM) console.log("OF ANOTHER STREAM", seq);
    writeFileSync("digest." + seq, createHash("sha256").update(body, "utf8").digest());
    writeFileSync("mac." + seq, Buffer.from(mac, "base64url"));
    prev = mac;
  });'

for digest in digest.*; do
  seq=${digest#digest.}
  aws kms verify-mac --region "$REGION" --key-id alias/muster-ledger --mac-algorithm HMAC_SHA_256 \
    --message "fileb://digest.$seq" --mac "fileb://mac.$seq" --query MacValid --output text || echo "FORGED $seq"
done
