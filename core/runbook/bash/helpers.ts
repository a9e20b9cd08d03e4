import { bash } from '../../base/shell.ts';

/** Bash helpers for calling AWS, logging, prompting and polling. They also work with bash 3.2, which macOS ships. */
export const HELPERS_BASH = bash`
# ---- Helpers: AWS calls, logging, prompts and polling ----
export AWS_PAGER='' AWS_MAX_ATTEMPTS=3 AWS_STS_REGIONAL_ENDPOINTS=regional
READ_TIMEOUT_S=20
PROGRESS=''

# Stores the last credentials or permission error. A variable would not work, because most calls run in a subshell.
DENIAL_FILE=$(mktemp) || DENIAL_FILE=/dev/null
remove_denial_file() { [ ! -f "$DENIAL_FILE" ] || rm -f "$DENIAL_FILE"; }
trap remove_denial_file EXIT
trap 'echo "
INTERRUPTED: AWS finishes the calls that it has accepted. To do the rest, run: bash $SCRIPT $ACTION" >&2; exit 130' INT TERM

# Wraps the AWS CLI with timeouts, because a lost region may accept connections and never answer. Passes a rehearsal's
# AWS_ENDPOINT_URL explicitly: CLI version 1 ignores the variable for RDS in us-east-1, and would move the real database.
aws() {
  local errors status
  { errors=$(command aws --output text --cli-connect-timeout 3 --cli-read-timeout "$READ_TIMEOUT_S" \
    $\{AWS_ENDPOINT_URL:+--endpoint-url "$AWS_ENDPOINT_URL"} "$@" </dev/null 2>&1 >&3); status=$?; } 3>&1
  [ "$status" != 0 ] || return 0
  printf '%s\n' "$errors" >&2
  case $errors in
    *'URL: "https://portal.sso.'* | *'URL: "https://oidc.'*)
      echo 'IAM Identity Center does not answer. If its region is down, set AWS_PROFILE to a sign-in that does not need it, such as an IAM user' >"$DENIAL_FILE" ;;
    *[Ee]xpired* | *InvalidClientTokenId* | *UnrecognizedClient* | *'locate credentials'*)
      echo 'Your AWS credentials are expired or missing: sign in again, or check AWS_PROFILE' >"$DENIAL_FILE" ;;
    *AccessDenied* | *'not authorized'*) echo "You lack the right for '$1 $2': use a role that has it" >"$DENIAL_FILE" ;;
  esac
  return "$status"
}
is_denied() { [ -s "$DENIAL_FILE" ]; }
clear_denial() { : >"$DENIAL_FILE"; }

# Runs a command with one attempt and a 3-second timeout per AWS call, so that a lost region cannot stall the script.
with_short_timeout() {
  local READ_TIMEOUT_S=3 AWS_MAX_ATTEMPTS=1
  export AWS_MAX_ATTEMPTS
  "$@"
}

log() { printf '%s  %s\n' "$(date -u +%H:%M:%S)" "$*"; }
print_heading() { clear_denial; printf '\n== %s\n' "$*"; }

# Exits with an error. If AWS denied a call, prints the denial instead of the given message, as it is the real cause.
die() {
  if is_denied; then set -- "$(cat "$DENIAL_FILE"), then run: bash $SCRIPT $ACTION"; fi
  printf '\nSTOPPED: %s\nYou may run this script again at any time: it does only what remains to be done.\n' "$*" >&2
  exit 1
}

# confirm QUESTION WORD: exits unless you type WORD, which shows that you have read the question.
confirm() {
  local answer=''
  clear_denial
  printf '\n%s\nType %s to go on, anything else to stop: ' "$1" "$2"
  read -r answer || true
  printf '\n'
  [ "$answer" = "$2" ] || die "$2 was not typed, so this was not done."
}

# wait_for SECONDS WHAT CHECK...: polls until CHECK succeeds, and logs PROGRESS when it changes. Fails on a timeout or a denial.
wait_for() {
  local limit=$1 what=$2 started_s last=''
  shift 2
  started_s=$(date +%s)
  until clear_denial; "$@"; do
    if is_denied; then return 1; fi
    [ "$PROGRESS" = "$last" ] || log "$what: $PROGRESS"
    last=$PROGRESS
    [ $(($(date +%s) - started_s)) -lt "$limit" ] || return 1
    sleep 5
  done
  [ -z "$PROGRESS" ] || log "$what: $PROGRESS"
}

# read_status CALL...: prints the answer of a region that may be lost, or why there is none.
read_status() {
  local output
  if output=$(with_short_timeout "$@" 2>&1); then
    echo "$output"
    return
  fi
  clear_denial
  classify_error "$output"
}
# classify_error TEXT: prints throttled, refused or silent. Only silence may be a lost region.
classify_error() {
  case $1 in
    *Throttl* | *RequestLimitExceeded*) echo throttled ;;
    *'(5'??')'* | *ServiceUnavailable* | *InternalFailure*) echo silent ;;
    *'An error occurred ('* | *[Ee]xpired*) echo "refused: $1" ;;
    *) echo silent ;;
  esac
}

# Formats epoch seconds as UTC. Tries the syntax of GNU date, then that of macOS.
format_utc() { date -u -d "@$1" +%FT%TZ 2>/dev/null || date -u -r "$1" +%FT%TZ; }
max() { if [ "$1" -gt "$2" ]; then echo "$1"; else echo "$2"; fi; }
min() { if [ "$1" -lt "$2" ]; then echo "$1"; else echo "$2"; fi; }

# Checks that your credentials belong to the right account, and that Muster is not moving the same application now.
# This is the first call: the AWS CLI assumes a profile's role in the region of that call, and caches the session.
check_caller() {
  local who kind running
  who=$(aws sts get-caller-identity --region "$TO" --query '[Account,Arn]') ||
    die "AWS does not know you in $TO, or does not answer there: sign in again, or check AWS_PROFILE."
  read -r ACCOUNT who <<<"$who"
  log "you are $who"
  [ -z "$APP_ACCOUNT" ] || [ "$ACCOUNT" = "$APP_ACCOUNT" ] ||
    die "$APP lives in the account $APP_ACCOUNT, and these are credentials of $ACCOUNT: set AWS_PROFILE, then run this script again."
  PARTITION=$\{who#arn:}
  PARTITION=$\{PARTITION%%:*}
  for kind in promote failback; do
    if running=$(with_short_timeout aws stepfunctions list-executions --region "$STANDBY" --status-filter RUNNING \
      --state-machine-arn "arn:$PARTITION:states:$STANDBY:$\{MUSTER_ACCOUNT:-$ACCOUNT}:stateMachine:$MUSTER-$kind" \
      --query "executions[?contains(name, '-$APP-')]|[0].executionArn" 2>/dev/null); then
      [ "$running" = None ] ||
        die "Muster itself is at work. Leave it, or stop it first and wait 2 minutes:
  aws stepfunctions stop-execution --region $STANDBY --execution-arn $running"
    else
      log "could not see whether Muster works on $APP ($kind): make sure that no one else moves it"
    fi
  done
  [ "$ACTION" = fence ] || [ "$ACTION" = idle ] || each_to_service check_service_access ||
    confirm "This script cannot start what is named above. This run has changed nothing. Go on only if someone else starts it in $TO." anyway
  clear_denial
}
`;
