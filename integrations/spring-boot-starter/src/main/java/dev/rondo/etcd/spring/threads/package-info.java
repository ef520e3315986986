/**
 * The threads that apply configuration changes. They run the application's code, which may block.
 * {@code IsolatedTask} keeps blocked code from holding up other work, and {@code StallMonitor}
 * reports that code. Both get their threads from {@code ConfigThreads}.
 */
@NullMarked
package dev.rondo.etcd.spring.threads;

import org.jspecify.annotations.NullMarked;
