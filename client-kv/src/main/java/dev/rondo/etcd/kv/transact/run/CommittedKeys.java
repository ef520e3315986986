package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import java.util.Map;
import java.util.Optional;

/**
 * What a successful commit proves about the store at the commit's revision. The commit has compared
 * each key that its run read individually, so the state of these keys is known exactly, including
 * their versions and create revisions. The next transaction can use this state instead of a read.
 *
 * @param epoch the store's epoch when the run began, which a restore from a backup changes
 * @param keys the state of each key, or empty if the key does not exist. The map's keys include the
 *     namespace prefix, whereas the keys inside its values are not meaningful.
 */
record CommittedKeys(int epoch, Revision revision, Map<Bytes, Optional<KeyValue>> keys) {}
