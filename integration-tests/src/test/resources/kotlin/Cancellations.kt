// Cancels the coroutines of docs/integrations/kotlin.md; KotlinTest compiles both together.

import dev.rondo.etcd.Etcd
import dev.rondo.etcd.api.KeyRange
import dev.rondo.etcd.coordination.GroupMember
import dev.rondo.etcd.coordination.HeldLock
import dev.rondo.etcd.coordination.Lock
import dev.rondo.etcd.coordination.Session
import dev.rondo.etcd.coordination.registry.ServiceRegistration
import dev.rondo.etcd.kv.cache.CacheState
import dev.rondo.etcd.kv.cache.KeyCache
import dev.rondo.etcd.kv.watch.Watch
import dev.rondo.etcd.kv.watch.WatchState
import dev.rondo.etcd.lease.LeaseHandle
import java.time.Duration
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking

private val LONG = Duration.ofMinutes(1)

fun main(endpoints: Array<String>) {
    Etcd.builder().endpoints(endpoints.toList()).build().use { etcd ->
        val locks = etcd.coordination()
        val plain = holdersAfterLateCancel(locks.lock("plain"), { acquireAsync(LONG) }) { await().use { error("resumed") } }
        println("await().use: $plain holders")
        val safe = holdersAfterLateCancel(locks.lock("safe"), { acquireAsync(LONG) }) { awaitAndUse { error("resumed") } }
        println("awaitAndUse: $safe holders")
        val optional = holdersAfterLateCancel(locks.lock("optional"), { tryAcquireAsync(LONG) }) { awaitAndUse { error("resumed") } }
        println("awaitAndUse with an Optional: $optional holders")
        cancelWhileWaiting(locks.lock("waiting"))

        val handles = mutableListOf<AutoCloseable>()
        runBlocking { holdEach(etcd) { handles += it } }
        println("${handles.count { isClosed(etcd, it) }} handles were closed at their end")
        println("${handles.indices.count { isClosed(etcd, cancelWhileHolding(etcd, it)) }} handles were closed by a cancellation")
    }
}

/** Cancels a coroutine after its future has completed, and before it is resumed. */
private fun <T> holdersAfterLateCancel(lock: Lock, acquire: Lock.() -> CompletableFuture<T>, form: suspend CompletableFuture<T>.() -> Unit) =
    runBlocking {
        val before = lock.acquire(LONG)
        val future = lock.acquire()
        val job = launch(start = UNDISPATCHED) { future.form() }
        before.close()
        future.join() // blocks the only thread that could resume the job
        job.cancelAndJoin()
        lock.holders().size
    }

private fun cancelWhileWaiting(lock: Lock) = runBlocking {
    lock.acquire(LONG).use {
        lock.tryAcquireAsync().awaitAndUse { check(it.isEmpty) }
        launch(start = UNDISPATCHED) { lock.acquireAsync(LONG).awaitAndUse { error("acquired") } }.cancelAndJoin()
    }
    lock.acquire(LONG).use { println("cancelled while waiting: the next caller gets the lock") }
}

/** Cancels the page's function while it holds the handle with this index, and returns that. */
private fun cancelWhileHolding(etcd: Etcd, index: Int) = runBlocking {
    val held = CompletableDeferred<AutoCloseable>()
    var next = 0
    val job = launch {
        holdEach(etcd) {
            if (next++ == index) {
                if (it is ServiceRegistration<*>) it.awaitRegistered(LONG)
                check(!isClosed(etcd, it))
                held.complete(it)
                awaitCancellation()
            }
        }
    }
    held.await().also { job.cancelAndJoin() }
}

private fun isClosed(etcd: Etcd, handle: AutoCloseable): Boolean {
    fun hasNoKeys(prefix: String) = etcd.kv().get(KeyRange.prefix(prefix)).kvs().isEmpty()
    return when (handle) {
        is HeldLock -> hasNoKeys("locks/stock") && hasNoKeys("locks/billing")
        is Session -> etcd.leases().timeToLive(handle.lease()).isEmpty
        is LeaseHandle -> etcd.leases().timeToLive(handle.id()).isEmpty
        is Watch -> handle.state() == WatchState.CLOSED
        is KeyCache -> handle.state() == CacheState.CLOSED
        is GroupMember -> hasNoKeys("workers")
        is ServiceRegistration<*> -> hasNoKeys("services/")
        else -> error("unknown: $handle")
    }
}
