/** The setting for the length of stacks. No run depends on it, and an engine that lacks it ignores it. */
const settings = Error as { stackTraceLimit?: number | undefined };

/**
 * Creates an error without a stack. That is for errors that are frequent and report an event, such as a timeout: their
 * stack would show only the code that noticed the event, and recording it takes most of their time.
 */
export function withoutStack<Created>(create: () => Created): Created {
  const { stackTraceLimit } = settings;
  settings.stackTraceLimit = 0;
  try {
    return create();
  } finally {
    settings.stackTraceLimit = stackTraceLimit;
  }
}
