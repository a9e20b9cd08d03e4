import { bash } from '../../base/shell.ts';

export const ECS_SCRIPT = bash`
# ---- ECS services ----

ecs_list_target_groups() {
  aws ecs describe-services --region "$REGION" --cluster "$CLUSTER" --services "$SERVICE" \
    --query "services[0].[taskSets[].loadBalancers[].targetGroupArn,loadBalancers[?targetGroupArn=='$TARGET_GROUP'||advancedConfiguration.alternateTargetGroupArn=='$TARGET_GROUP'].[targetGroupArn,advancedConfiguration.alternateTargetGroupArn][]][][]"
}

# Also reads STRATEGY, because a DAEMON service runs one task per instance and its desired count cannot be set.
ecs_read_count() {
  local output state
  output=$(aws ecs describe-services --region "$REGION" --cluster "$CLUSTER" --services "$SERVICE" \
    --query 'services[0].[desiredCount,runningCount,status,schedulingStrategy]' 2>&1) ||
    { READ_ERROR=$output; return 1; }
  read -r COUNT HEALTHY state STRATEGY <<<"$output"
  [ "$state" = ACTIVE ] || COUNT=None
}

# Counts the tasks that have not stopped. ECS's running count omits draining tasks, which can still write. describe-tasks
# accepts 100 tasks per call.
ecs_count_remaining() {
  local status output index count remaining=0 tasks
  for status in RUNNING STOPPED; do
    output=$(aws ecs list-tasks --region "$REGION" --cluster "$CLUSTER" --service-name "$SERVICE" \
      --desired-status "$status" --query taskArns) || return 1
    read -ra tasks <<<"$(echo "$output" | tr '\n' ' ')"
    for ((index = 0; index < $\{#tasks[@]}; index += 100)); do
      count=$(aws ecs describe-tasks --region "$REGION" --cluster "$CLUSTER" --tasks "$\{tasks[@]:index:100}" \
        --query "length(tasks[?lastStatus!='STOPPED'&&lastStatus!='DELETED'])") || return 1
      remaining=$((remaining + count))
    done
  done
  echo "$remaining"
}

ecs_read_bounds() {
  aws application-autoscaling describe-scalable-targets --region "$REGION" --service-namespace ecs \
    --resource-ids "service/$CLUSTER/$SERVICE" --scalable-dimension ecs:service:DesiredCount \
    --query 'ScalableTargets[0].[MinCapacity,MaxCapacity,SuspendedState.DynamicScalingInSuspended]'
}

# Set the scaling bounds first, or auto scaling would revert the desired count.
ecs_set_capacity() {
  [ "$STRATEGY" != DAEMON ] || return 0
  if [ "$SCALING_MIN" != None ]; then
    aws application-autoscaling register-scalable-target --region "$REGION" --service-namespace ecs \
      --resource-id "service/$CLUSTER/$SERVICE" --scalable-dimension ecs:service:DesiredCount \
      --min-capacity "$1" $\{3:+--max-capacity "$3"} \
      --suspended-state "DynamicScalingInSuspended=$4,DynamicScalingOutSuspended=$4,ScheduledScalingSuspended=$4" >/dev/null ||
      log "the scaling of $NAME in $REGION could not be set"
  fi
  aws ecs update-service --region "$REGION" --cluster "$CLUSTER" --service "$SERVICE" --desired-count "$2" \
    --query service.desiredCount >/dev/null
}

ecs_restart() {
  aws ecs update-service --region "$REGION" --cluster "$CLUSTER" --service "$SERVICE" --force-new-deployment \
    --query service.serviceName && return 0
  log "$NAME was not restarted. ECS refuses this under CodeDeploy or an external controller. There, list the old tasks:"
  log "aws ecs list-tasks --region $REGION --cluster $CLUSTER --service-name $SERVICE"
  log "Then stop one at a time, and wait until its replacement is healthy:"
  log "aws ecs stop-task --region $REGION --cluster $CLUSTER --task TASK_ARN"
}
`;
