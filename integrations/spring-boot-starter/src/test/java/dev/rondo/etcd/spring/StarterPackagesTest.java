package dev.rondo.etcd.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.rondo.etcd.testing.run.CiOnly;
import org.junit.jupiter.api.Test;

@CiOnly
class StarterPackagesTest {
  private static final JavaClasses CLASSES = new ClassFileImporter().importPath("target/classes");

  @Test
  void noTwoPackagesImportEachOther() {
    slices().matching("(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void usesNoInternalsOfTheClient() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.rondo..internal..", "dev.rondo.etcd.wire")
        .check(CLASSES);
  }
}
