package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.Compare.Relation;

/**
 * The implementations of the subject interfaces in {@link Compare}. They are records rather than
 * lambdas, so that their {@code toString()} shows the keys.
 */
final class CompareSubjects {
  private CompareSubjects() {}

  record OfVersion(KeyRange range) implements Compare.VersionSubject {
    @Override
    public Compare is(Relation relation, long version) {
      return new Compare.Version(range, requireNonNull(relation, "relation"), version);
    }
  }

  record OfCreateRevision(KeyRange range) implements Compare.Subject<Revision> {
    @Override
    public Compare is(Relation relation, Revision other) {
      return new Compare.CreateRevision(
          range, requireNonNull(relation, "relation"), requireNonNull(other, "other"));
    }
  }

  record OfModRevision(KeyRange range) implements Compare.Subject<Revision> {
    @Override
    public Compare is(Relation relation, Revision other) {
      return new Compare.ModRevision(
          range, requireNonNull(relation, "relation"), requireNonNull(other, "other"));
    }
  }

  record OfValue(KeyRange range) implements Compare.ValueSubject {
    @Override
    public Compare is(Relation relation, Bytes other) {
      return new Compare.Value(
          range, requireNonNull(relation, "relation"), requireNonNull(other, "other"));
    }
  }

  record OfLease(KeyRange range) implements Compare.Subject<LeaseId> {
    @Override
    public Compare is(Relation relation, LeaseId other) {
      return new Compare.Lease(
          range, requireNonNull(relation, "relation"), requireNonNull(other, "other"));
    }
  }
}
