import { bash } from '../../base/shell.ts';

/** Bash functions that send an HTTP request to the application, following lambdas/aws/application-request.ts. */
export const REQUESTS_BASH = bash`
# ---- Requests to the application ----

# send_request METHOD URL ADDRESS [as-user] sets HTTP_STATUS (or curl's error), CURL_EXIT, ANSWERED_BY (the region in
# REGION_HEADER, if any) and TURNED_AWAY (yes after 401, 403 or an unanswered handshake).
send_request() {
  local output options=(-sS -m 5 -D - -o /dev/null -w 'connected=%{time_connect}\n%{http_code}' -X "$1" --connect-to "::$3:" "$2")
  # Omit verify.headers when testing a CDN as a user: with them, the CDN may serve this request while it fails users.
  if [ "$\{4:-} $HAS_FRONT" != 'as-user yes' ] && load_headers_for "$2"; then
    # Pass the headers on stdin, because other local users can read arguments. -q ignores .curlrc, which may enable redirects.
    output=$(printf '%s\n' "$SECRET_HEADERS" | curl -q -H @- "$\{options[@]}" 2>&1)
  else
    output=$(curl "$\{options[@]}" 2>&1)
  fi
  CURL_EXIT=$?
  HTTP_STATUS=$(echo "$output" | grep '^curl:' || echo "$output" | tail -n 1)
  ANSWERED_BY=$(echo "$output" | grep -i "^$REGION_HEADER:" | tail -n 1 | cut -d: -f2 | tr -d '[:space:]')
  case $ANSWERED_BY in "$FROM" | "$TO") ;; *) ANSWERED_BY='' ;; esac
  TURNED_AWAY=no
  if [[ $HTTP_STATUS == 40[13] || ($CURL_EXIT == 28 && $output =~ connected=0[.,]0+[[:space:]]) ]]; then TURNED_AWAY=yes; fi
}

# find_user_address HOST FALLBACK prints where users' requests go. Behind a CDN, the record names only its origin.
find_user_address() {
  local resolver answer=''
  [ "$HAS_FRONT" = no ] || for resolver in $RESOLVERS; do answer=$(resolve_name "$resolver" "$1") && break; done
  read -r answer <<<"$answer"
  echo "$\{answer:-$2}"
}
`;

export const NO_SECRET_HEADERS_BASH = "SECRET_HEADERS=''\nload_headers_for() { return 1; }";

/** Reads `verify.headers` when a script runs, by the rules of core/aws/secret-headers.ts. */
export const SECRET_HEADERS_BASH = bash`
# ---- verify.headers: read when they are needed, and never printed ----
set +x
SECRET_HEADERS='' HEADERS_EXPIRE_S=0

# parse_headers JSON prints a line for each header. It fails unless JSON is an object of texts without line breaks.
parse_headers() {
  local bom=$'\357\273\277' rest name value end=, start='^[[:space:]]*[{](.*)$'
  local member='^[[:space:]]*"([A-Za-z0-9_.-]+)"[[:space:]]*:[[:space:]]*"(([^"\[:cntrl:]]|\\["\/]|\\u00[2-7][0-9a-fA-F])+)"[[:space:]]*([,}])(.*)$'
  [[ $\{#1} -le $MAX_SECRET_BYTES && $\{1#"$bom"} =~ $start ]] || return 1
  rest=$\{BASH_REMATCH[1]}
  while [ "$end" = , ]; do
    [[ $rest =~ $member ]] || return 1
    name=$\{BASH_REMATCH[1]} value=$\{BASH_REMATCH[2]} end=$\{BASH_REMATCH[4]} rest=$\{BASH_REMATCH[5]}
    if printf '%s\n' "$name" | grep -Eix "$RESERVED_HEADERS" >/dev/null; then return 1; fi
    printf '%s: %b\n' "$name" "$(printf '%s\n' "$value" | sed -e 's|\\\\|\\x5c|g' -e 's|\\\(["/]\)|\1|g' -e 's|\\u00|\\x|g')"
  done
  [[ $rest != *[![:space:]]* ]]
}

# read_headers REGION. A denial here must not stop a move.
read_headers() {
  local text DENIAL_FILE=/dev/null
  text=$(with_short_timeout aws secretsmanager get-secret-value --region "$1" --secret-id "$HEADERS_SECRET" --query SecretString 2>/dev/null) &&
    parse_headers "$text"
}

# load_headers_for URL sets SECRET_HEADERS. It fails if the URL may not receive them, or if there are none.
load_headers_for() {
  local found
  [ "$1" = "$HEALTH_URL" ] || [ "$1" = "$WRITE_URL" ] || return 1
  if [ "$SECONDS" -ge "$HEADERS_EXPIRE_S" ]; then
    # If the standby is lost, home may have a replica of the secret.
    if found=$(read_headers "$STANDBY") || { [ "$TO" != "$STANDBY" ] && found=$(read_headers "$TO"); }; then
      SECRET_HEADERS=$found
    elif [ "$HEADERS_EXPIRE_S" = 0 ]; then
      log "The secret $HEADERS_SECRET cannot be used: you cannot read it in $STANDBY, or it is no JSON object of headers. Requests go without it"
    fi
    HEADERS_EXPIRE_S=$((SECONDS + 60))
  fi
  [ -n "$SECRET_HEADERS" ]
}
`;
