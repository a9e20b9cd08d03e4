import { bash } from '../../base/shell.ts';

export const EC2_SCRIPT = bash`
# ---- EC2 Auto Scaling groups ----

ec2_list_target_groups() { :; }
ec2_restart() { log "$NAME is NOT RESTARTED: restart the application on its instances yourself"; }

# HEALTHY is the sum of the instances' weights, which the AWS CLI may print as a decimal such as 6.0.
ec2_read_count() {
  local output
  output=$(aws autoscaling describe-auto-scaling-groups --region "$REGION" --auto-scaling-group-names "$SERVICE" \
    --query "AutoScalingGroups[0].[DesiredCapacity,sum(Instances[?LifecycleState=='InService'].to_number(WeightedCapacity||'1')),length(Instances[?LifecycleState=='InService'])]" 2>&1) ||
    { READ_ERROR=$output; return 1; }
  read -r COUNT HEALTHY INSTANCES <<<"$output"
  HEALTHY=$\{HEALTHY%.*}
}

# Counts all instances that are not terminated: they keep working while they drain or wait for a lifecycle hook.
ec2_count_remaining() {
  aws autoscaling describe-auto-scaling-groups --region "$REGION" --auto-scaling-group-names "$SERVICE" \
    --query "length(AutoScalingGroups[0].Instances[?LifecycleState!='Terminated'])"
}

ec2_read_bounds() {
  aws autoscaling describe-auto-scaling-groups --region "$REGION" --auto-scaling-group-names "$SERVICE" \
    --query "AutoScalingGroups[0].[MinSize,MaxSize,contains(SuspendedProcesses[].ProcessName,'AlarmNotification')]"
}

ec2_set_capacity() {
  if [ "$4" = true ]; then
    # List the processes explicitly. Without a list, AWS also suspends the termination of instances.
    aws autoscaling suspend-processes --region "$REGION" --auto-scaling-group-name "$SERVICE" \
      --scaling-processes AZRebalance AlarmNotification Launch ScheduledActions || return 1
  fi
  aws autoscaling update-auto-scaling-group --region "$REGION" --auto-scaling-group-name "$SERVICE" \
    --min-size "$1" --desired-capacity "$2" $\{3:+--max-size "$3"} || return 1
  [ "$4" = true ] || aws autoscaling resume-processes --region "$REGION" --auto-scaling-group-name "$SERVICE"
}
`;
