package dev.rondo.etcd.integration.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionRequest;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.Permission;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.WatchRequest;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/**
 * Generates programs in which users log in, lose and gain permissions, and use locks and elections.
 */
final class LoginPrograms {
  /** Lets each program begin with authentication on, and with something to be refused. */
  private static final Program PREPARATION =
      Program.parse(
          """
      UserAdd name: "root" password: "root"
      UserGrantRole user: "root" role: "root"
      UserAdd name: "alice" password: "1"
      UserAdd name: "bob" password: "1"
      RoleAdd name: "r1"
      RoleAdd name: "r2"
      RoleGrantPermission name: "r1" perm { permType: READWRITE key: "a" range_end: "b" }
      UserGrantRole user: "alice" role: "r1"
      UserGrantRole user: "bob" role: "r2"
      LeaseGrant ID: 11 TTL: 600
      LeaseGrant ID: 12 TTL: 600
      LeaseGrant ID: 13 TTL: 600
      AuthEnable
      Authenticate name: "root" password: "root"
      Authenticate name: "alice" password: "1"
      Authenticate name: "bob" password: "1"
      """);

  private static final List<String> USERS =
      List.of("alice", "bob", "alice", "bob", "root", "carol", "");
  private static final List<String> ROLES = List.of("r1", "r2", "r1", "r2", "root", "r3", "");

  private LoginPrograms() {}

  /**
   * Generates programs of {@code steps} requests, after their preparation, to any of {@code
   * members} members.
   */
  static Arbitrary<Program> of(int steps, int members) {
    var anyone = Arbitraries.of("alice", "alice", "bob", "bob", "root", "");
    var mostlyRoot = Arbitraries.of("root", "root", "root", "root", "alice", "");
    var step =
        Arbitraries.frequencyOf(
            Tuple.of(
                10,
                sentBy(
                    anyone,
                    Programs.step(members)
                        .filter(
                            one ->
                                isCheckedByEtcd(one)
                                    && !hasReversedRange(one.request())
                                    && (members == 1 || isAlikeAtAnyMember(one))))),
            Tuple.of(4, sentBy(anyone, queues())),
            Tuple.of(2, sentBy(anyone, logins())),
            Tuple.of(1, sentBy(anyone, questions())),
            Tuple.of(3, sentBy(mostlyRoot, permissions())),
            Tuple.of(2, sentBy(mostlyRoot, accounts())));
    var spread =
        Combinators.combine(step, Arbitraries.integers().between(0, members - 1))
            .as(ProgramStep::askedOf);
    return Programs.of(steps, spread)
        .map(
            program ->
                new Program(
                    Stream.concat(PREPARATION.steps().stream(), program.steps().stream())
                        .toList()));
  }

  private static Arbitrary<ProgramStep> sentBy(
      Arbitrary<String> users, Arbitrary<ProgramStep> steps) {
    return Combinators.combine(steps, users).as(ProgramStep::sentBy);
  }

  /**
   * Leaves out what etcd 3.5.16 lets pass unchecked; {@code PermissionGapsTest} has those requests.
   */
  private static boolean isCheckedByEtcd(ProgramStep step) {
    if (step.request() instanceof TxnRequest txn) {
      return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
          .noneMatch(
              op ->
                  op.hasRequestTxn()
                      || op.getRequestPut().getPrevKv()
                      || op.getRequestPut().getLease() != 0);
    }
    return !(step.request() instanceof WatchRequest watch
        && watch.getCreateRequest().getRangeEnd().toStringUtf8().equals("\0"));
  }

  /**
   * Only the member that receives a transaction checks the permissions for its reads. So it may
   * refuse a transaction that the other members apply, as in etcd issue 18667. And a follower
   * cannot promote a member while authentication is on.
   */
  private static boolean isAlikeAtAnyMember(ProgramStep step) {
    var text = Texts.of(step.request());
    boolean writes = text.contains("request_put") || text.contains("request_delete_range");
    return !(writes && text.contains("request_range"))
        && !(step.request() instanceof MemberPromoteRequest);
  }

  /**
   * Whether etcd allows a range that ends before it begins depends on the shape of a search tree.
   */
  private static boolean hasReversedRange(Object part) {
    if (part instanceof List<?> parts) {
      return parts.stream().anyMatch(LoginPrograms::hasReversedRange);
    }
    if (!(part instanceof Message message)) {
      return false;
    }
    var type = message.getDescriptorForType();
    if (type.findFieldByName("range_end") == null) {
      return hasReversedRange(List.copyOf(message.getAllFields().values()));
    }
    var key = (ByteString) message.getField(type.findFieldByName("key"));
    var end = (ByteString) message.getField(type.findFieldByName("range_end"));
    return !end.isEmpty()
        && end.byteAt(0) != 0
        && ByteString.unsignedLexicographicalComparator().compare(key, end) > 0;
  }

  /**
   * Generates steps from texts in which the first {@code %s} stands for one of {@code firsts}, and
   * the second for one of {@code seconds}.
   */
  private static Arbitrary<ProgramStep> steps(
      List<String> firsts, List<String> seconds, String texts) {
    return Combinators.combine(
            Arbitraries.of(texts.lines().toList()), Arbitraries.of(firsts), Arbitraries.of(seconds))
        .as((text, first, second) -> ProgramStep.parse(text.formatted(first, second)));
  }

  /** Each lease belongs to one queue, so whoever may use the queue may use the lease. */
  private static Arbitrary<ProgramStep> queues() {
    var texts =
        """
        Lock name: "%s" lease: %s
        Campaign name: "%s" lease: %s value: "1"
        Campaign name: "%s" lease: %s value: "2"
        Proclaim leader { name: "%s" lease: %s } value: "3"
        Resign leader { name: "%s" lease: %s }
        Leader name: "%s"
        Unlock key: "%s/b"
        """;
    return Arbitraries.frequencyOf(
        Tuple.of(6, steps(List.of("a"), List.of("11", "11", "12", "9"), texts)),
        Tuple.of(3, steps(List.of("b"), List.of("13"), texts)),
        Tuple.of(
            1,
            Arbitraries.of("Proclaim", "Resign", "Unlock", "Leader", "LeaseRevoke ID: 12")
                .map(ProgramStep::parse)));
  }

  private static Arbitrary<ProgramStep> logins() {
    return Arbitraries.frequencyOf(
        Tuple.of(
            3,
            steps(
                USERS,
                List.of("1", "1", "1", "2", ""),
                "Authenticate name: \"%s\" password: \"%s\"")),
        Tuple.of(
            1,
            Arbitraries.just(ProgramStep.parse("Authenticate name: \"root\" password: \"root\""))));
  }

  private static Arbitrary<ProgramStep> questions() {
    return steps(
        USERS,
        ROLES,
        """
        UserGet name: "%s"
        RoleGet role: "%2$s"
        UserList
        RoleList
        AuthStatus
        """);
  }

  private static Arbitrary<ProgramStep> permissions() {
    var end = Arbitraries.oneOf(Programs.end(), Programs.end(), Arbitraries.just(ByteString.EMPTY));
    var type =
        Arbitraries.of(Permission.Type.READ, Permission.Type.WRITE, Permission.Type.READWRITE);
    var permission =
        Combinators.combine(type, Programs.key(), end)
            .as(
                (access, key, rangeEnd) ->
                    Permission.newBuilder()
                        .setPermType(access)
                        .setKey(key)
                        .setRangeEnd(rangeEnd)
                        .build());
    var withRole = Combinators.combine(Arbitraries.of(ROLES), permission);
    return Arbitraries.frequencyOf(
        Tuple.of(2, withRole.as(LoginPrograms::grant)),
        Tuple.of(1, withRole.as(LoginPrograms::revoke)));
  }

  private static ProgramStep grant(String role, Permission permission) {
    return ProgramStep.of(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
  }

  private static ProgramStep revoke(String role, Permission permission) {
    return ProgramStep.of(
        AuthGrpc.getRoleRevokePermissionMethod(),
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(permission.getKey())
            .setRangeEnd(permission.getRangeEnd())
            .build());
  }

  /** Root never gets another password, because {@link Side} logs in as root. */
  private static Arbitrary<ProgramStep> accounts() {
    var others = USERS.stream().filter(user -> !user.equals("root")).toList();
    return Arbitraries.frequencyOf(
        Tuple.of(
            3,
            steps(
                others,
                List.of("1", "1", "2", ""),
                """
            UserAdd name: "%s" password: "%s"
            UserAdd name: "%s" options { no_password: true }
            UserChangePassword name: "%s" password: "%s"
            """)),
        Tuple.of(
            9,
            steps(
                USERS,
                ROLES,
                """
            UserGrantRole user: "%s" role: "%s"
            UserGrantRole user: "%s" role: "%s"
            UserRevokeRole name: "%s" role: "%s"
            UserDelete name: "%s"
            RoleAdd name: "%2$s"
            RoleDelete role: "%2$s"
            RoleGrantPermission name: "%2$s"
            AuthEnable
            """)),
        Tuple.of(
            1,
            Arbitraries.of(
                    "AuthDisable",
                    "AuthEnable",
                    "UserChangePassword name: \"root\" password: \"root\"")
                .map(ProgramStep::parse)));
  }
}
