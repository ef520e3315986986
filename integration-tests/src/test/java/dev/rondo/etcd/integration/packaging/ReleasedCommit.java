package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The commit whose manual and examples must keep working. */
final class ReleasedCommit {
  private static final String ID = "4f718547";

  /**
   * The changes that a released sample or example needs in order to work with today's code. Add a
   * step only if {@code CHANGELOG.md} describes it.
   */
  private static final List<UpgradeStep> UPGRADE_STEPS = List.of();

  /**
   * Replaces a text in a file of the released commit.
   *
   * @param changelog words of the changelog that describe this step
   */
  record UpgradeStep(String file, String before, String after, String changelog) {
    void applyIn(Path root) throws IOException {
      String text = Files.readString(root.resolve(file));
      assertThat(text).as(file).contains(before);
      assertThat(Path.of("../CHANGELOG.md")).content().containsIgnoringWhitespaces(changelog);
      Files.writeString(root.resolve(file), text.replace(before, after));
    }
  }

  private ReleasedCommit() {}

  /**
   * Writes the commit's files into a directory, and applies the upgrade steps to them.
   *
   * @throws MissingPrerequisite if the sources have no Git history
   */
  static void extractTo(Path root) throws IOException {
    String git = OutsideProgram.GIT.require();
    if (Command.end(List.of(git, "-C", "..", "cat-file", "-e", ID), "").code() != 0) {
      throw new MissingPrerequisite("a clone with the commit " + ID + " (git fetch --unshallow)");
    }
    String archive = root.resolve("sources.tar").toString();
    Command.run(git, "-C", "..", "archive", "--output", archive, ID);
    Command.run("tar", "-x", "-f", archive, "-C", root.toString());
    for (UpgradeStep step : UPGRADE_STEPS) {
      step.applyIn(root);
    }
  }
}
