@echo off
rem Runs the jar beside this script with JVM flags that shorten its start. From Java 19 on, the JVM
rem also keeps a class-data archive. JAVA_HOME chooses the JVM, and JAVA_OPTS adds flags such as -Xmx2g.
setlocal
set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"
"%java%" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms32m -XX:-UsePerfData ^
  -XX:+IgnoreUnrecognizedVMOptions -XX:+AutoCreateSharedArchive "-XX:SharedArchiveFile=%LOCALAPPDATA%\rondo-companion.jsa" "-Xlog:cds*=off" ^
  %JAVA_OPTS% -jar "%~dp0rondo-companion-server.jar" %*
exit /b %errorlevel%
