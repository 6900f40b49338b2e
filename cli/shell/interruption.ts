/** Aborted by Ctrl-C or SIGTERM. Commands get its signal in their context; this is for the code that loads their inputs. */
export const interruption = new AbortController();
