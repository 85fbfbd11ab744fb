{{define "mimetype"}}application/vnd.oasis.opendocument.spreadsheet{{end}}

{{define "META-INF/manifest.xml"}}
<manifest:manifest xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0" manifest:version="1.3">
  <manifest:file-entry manifest:full-path="/" manifest:media-type="{{template "mimetype"}}"/>
  <manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml"/>
</manifest:manifest>
{{end}}

{{define "content.xml"}}
<office:document-content {{odfNamespaces}}>
  <office:automatic-styles>
    <style:style style:name="Wide" style:family="table-column">
      <style:table-column-properties style:column-width="5cm"/>
    </style:style>
  </office:automatic-styles>
  <office:body><office:spreadsheet><table:table table:name="Tavolo">
    <table:table-column table:style-name="Wide" table:number-columns-repeated="5"/>
    {{range .}}
      <table:table-row>
        {{range .}}
          <table:table-cell office:value-type="string"><text:p>{{escape .}}</text:p></table:table-cell>
        {{else}}
          <table:table-cell/>
        {{end}}
      </table:table-row>
    {{end}}
  </table:table></office:spreadsheet></office:body>
</office:document-content>
{{end}}
