// Cancels the coroutines of docs/integrations/kotlin.md; KotlinTest compiles both together.

import dev.rondo.etcd.Etcd
import dev.rondo.etcd.api.EtcdException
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
import dev.rondo.etcd.testing.Patience.PATIENCE
import java.io.IOException
import java.time.Duration
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.future.await
import kotlinx.coroutines.jdk9.asFlow
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import org.awaitility.Awaitility

private val LONG = Duration.ofMinutes(1)

fun main(endpoints: Array<String>) {
    Etcd.builder().endpoints(endpoints.toList()).build().use { etcd ->
        val lock = etcd.coordination().lock("locks/stock")
        println("await().use: ${holdersAfterLateCancel(etcd.coordination().lock("plain"))} holders")
        cancelLate(etcd, lock)
        cancelWhileWaiting(etcd, lock)
        cancelWhileWorking(etcd, lock)
        failWhileWorking(etcd, lock)
        runBlocking { restock(etcd) { 7 } }
        println("withLockAsync: wrote ${etcd.kv().get("stock/17").get().value().utf8()}")
        cancelAFlow(etcd)

        val handles = mutableListOf<AutoCloseable>()
        runBlocking { holdEach(etcd) { handles += it } }
        println("${handles.count { isClosed(etcd, it) }} handles were closed at their end")
        println("${handles.indices.count { isClosed(etcd, cancelWhileHolding(etcd, it)) }} handles were closed by a cancellation")
    }
}

/** Cancels a coroutine after its future has completed, and before it is resumed. */
private fun holdersAfterLateCancel(lock: Lock) = runBlocking {
    val before = lock.acquire(LONG)
    val future = lock.acquireAsync(LONG)
    val job = launch(start = UNDISPATCHED) { future.await().use { error("resumed") } }
    before.close()
    future.join() // blocks the only thread that could resume the job
    job.cancelAndJoin()
    lock.holders().size
}

private fun cancelLate(etcd: Etcd, lock: Lock) = runBlocking {
    val job = launch(start = UNDISPATCHED) { restock(etcd) { error("resumed") } }
    await().until { lock.holders().isNotEmpty() } // blocks the only thread that could start the work
    job.cancelAndJoin()
    reportRelease(etcd, "released after a late cancellation")
}

private fun cancelWhileWaiting(etcd: Etcd, lock: Lock) = runBlocking {
    lock.acquire(LONG).use {
        val job = launch(start = UNDISPATCHED) { restock(etcd) { error("acquired") } }
        await().until { lockKeys(etcd) == 2 }
        job.cancelAndJoin()
        await().until { lockKeys(etcd) == 1 }
    }
    reportRelease(etcd, "released after a cancellation in the queue")
}

private fun cancelWhileWorking(etcd: Etcd, lock: Lock) = runBlocking {
    val working = CompletableDeferred<Unit>()
    var wasHeld = false
    val job = launch {
        restock(etcd) {
            try {
                working.complete(Unit)
                awaitCancellation()
            } finally {
                wasHeld = lock.tryAcquire(Duration.ofMillis(300)).isEmpty
            }
        }
    }
    working.await()
    job.cancelAndJoin()
    check(wasHeld)
    reportRelease(etcd, "held during the clean-up of cancelled work, and then released")
}

private fun failWhileWorking(etcd: Etcd, lock: Lock) = runBlocking {
    val thrown = runCatching { restock(etcd) { throw IOException("failed") } }.exceptionOrNull()
    check(thrown is IOException && lock.holders().isEmpty())
    println("withLockAsync: released before the exception of the work arrives")

    val lost = runCatching { restock(etcd) { 0.also { etcd.kv().delete(KeyRange.prefix("locks/stock/")) } } }.exceptionOrNull()
    println("withLockAsync: a lost lock fails with ${(lost as EtcdException).code()}")
}

private fun cancelAFlow(etcd: Etcd) = runBlocking {
    val isOpen = { etcd.kv().watches().any { it.range() == KeyRange.prefix("flow/") } }
    val job = launch(Dispatchers.IO) { etcd.kv().watchPublisher(KeyRange.prefix("flow/")) {}.asFlow().collect {} }
    await().until { isOpen() }
    job.cancelAndJoin()
    await().until { !isOpen() }
    println("asFlow: the watch is closed by a cancellation")
}

private fun lockKeys(etcd: Etcd) = etcd.kv().get(KeyRange.prefix("locks/stock/")).kvs().size

private fun reportRelease(etcd: Etcd, text: String) {
    await().until { lockKeys(etcd) == 0 }
    println("withLockAsync: $text")
}

private fun await() = Awaitility.await().atMost(PATIENCE)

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
        is HeldLock -> hasNoKeys("locks/billing")
        is Session -> etcd.leases().timeToLive(handle.lease()).isEmpty
        is LeaseHandle -> etcd.leases().timeToLive(handle.id()).isEmpty
        is Watch -> handle.state() == WatchState.CLOSED
        is KeyCache -> handle.state() == CacheState.CLOSED
        is GroupMember -> hasNoKeys("workers")
        is ServiceRegistration<*> -> hasNoKeys("services/")
        else -> error("unknown: $handle")
    }
}
