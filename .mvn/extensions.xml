<?xml version="1.0" encoding="UTF-8"?>
<extensions>
  <!-- Ends each build with the time of each step. maven.config turns that on. -->
  <extension>
    <groupId>co.leantechniques</groupId>
    <artifactId>maven-buildtime-extension</artifactId>
    <version>3.0.5</version>
  </extension>
</extensions>
