/**
 * Lambda deactivates a function that was idle for weeks. The next call wakes it, and calls fail with one of these until
 * it is ready (Lambda Developer Guide, "Lambda function states"; API reference, Invoke).
 */
export const FUNCTION_NOT_READY_ERRORS: readonly string[] = [
  'CodeArtifactUserPendingException',
  'ResourceConflictException',
  'ResourceNotReadyException',
  'SnapStartNotReadyException',
];
