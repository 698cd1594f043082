<?xml version="1.0" encoding="UTF-8"?>
<!-- Lets scripts/examples build several examples in one run. Each stands alone, and none is part of Highlander's build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>examples</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>leader</module>
    <module>stores</module>
    <module>fabric8-operator</module>
    <module>sharded-operator</module>
    <module>raft-operator</module>
    <module>spring-boot</module>
    <module>shedlock</module>
    <module>testkit</module>
  </modules>
</project>
