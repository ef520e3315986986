/**
 * The threads that apply configuration changes. They run the application's code, which may block.
 * {@code IsolatedTask} keeps blocked code from holding up other work, and {@code StallMonitor}
 * reports that code. Start with {@code ConfigThreads}, which owns both.
 */
@NullMarked
package dev.rondo.etcd.spring.threads;

import org.jspecify.annotations.NullMarked;
