{{define "mimetype"}}application/vnd.oasis.opendocument.text{{end}}

{{define "META-INF/manifest.xml"}}
<manifest:manifest xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0" manifest:version="1.3">
  <manifest:file-entry manifest:full-path="/" manifest:media-type="{{template "mimetype"}}"/>
  <manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml"/>
  <manifest:file-entry manifest:full-path="styles.xml" manifest:media-type="text/xml"/>
  <manifest:file-entry manifest:full-path="meta.xml" manifest:media-type="text/xml"/>
</manifest:manifest>
{{end}}

{{define "meta.xml"}}
<office:document-meta {{odfNamespaces}}>
  <office:meta>
    <dc:title>{{escape .Title}}</dc:title>
    <dc:language>{{.Language}}-{{.Country}}</dc:language>
  </office:meta>
</office:document-meta>
{{end}}

{{define "styles.xml"}}
<office:document-styles {{odfNamespaces}}>
  <office:styles>
    <style:default-style style:family="paragraph">
      <style:paragraph-properties fo:margin-bottom="0.2cm"/>
      <style:text-properties fo:font-family="Calibri, Carlito, Arial, sans-serif" fo:font-size="11pt"
        fo:language="{{.Language}}" fo:country="{{.Country}}"/>
    </style:default-style>
    <style:style style:name="Standard" style:family="paragraph">
      <style:paragraph-properties /><style:text-properties />
    </style:style>
    <style:style style:name="Title" style:family="paragraph">
      <style:paragraph-properties fo:margin-top="{{if .Paper}}0.35cm{{else}}0cm{{end}}" fo:margin-bottom="0.2cm"/>
      <style:text-properties fo:font-size="18pt" fo:font-weight="bold"/>
    </style:style>
    <style:style style:name="Subtitle" style:family="paragraph">
      <style:paragraph-properties /><style:text-properties fo:color="#455a64"/>
    </style:style>
    {{range $level, $size := numbers 15 13 12 11 11 11}}
      <style:style style:name="Heading_20_{{next $level}}" style:family="paragraph">
        <style:paragraph-properties fo:keep-with-next="always" fo:margin-top="0.42cm" fo:margin-bottom="0.14cm"/>
        <style:text-properties fo:font-size="{{$size}}pt" fo:font-weight="bold"/>
      </style:style>
    {{end}}
    <style:style style:name="Caption" style:family="paragraph">
      <style:paragraph-properties fo:keep-with-next="always"/><style:text-properties fo:font-style="italic"/>
    </style:style>
    <style:style style:name="Notice" style:family="paragraph">
      <style:paragraph-properties fo:border-left="2pt solid #a66300" fo:padding-left="0.3cm"/><style:text-properties />
    </style:style>
    <style:style style:name="Outcome" style:family="paragraph">
      <style:paragraph-properties fo:border-left="2pt solid #000000" fo:padding-left="0.3cm" fo:margin-left="3.7cm"
        fo:text-indent="-3.7cm" fo:margin-bottom="0.1cm" fo:keep-together="always">
        <style:tab-stops><style:tab-stop style:position="0.37cm"/></style:tab-stops>
      </style:paragraph-properties>
    </style:style>
    <style:style style:name="Roll" style:family="paragraph">
      <style:paragraph-properties fo:margin-left="4.05cm" fo:text-indent="-4.05cm" fo:margin-top="0.35cm"
        fo:margin-bottom="0.2cm" style:contextual-spacing="true"/>
    </style:style>
    <style:style style:name="Prose" style:family="paragraph">
      <style:paragraph-properties fo:margin-bottom="0.07cm"/>
    </style:style>
    <style:style style:name="Letterhead" style:family="paragraph">
      <style:paragraph-properties fo:text-align="center" fo:margin-bottom="0cm" fo:border-bottom="0.75pt solid #000000"
        fo:padding-bottom="0.2cm"/>
    </style:style>
    <style:style style:name="Footer" style:family="paragraph">
      <style:paragraph-properties fo:border-top="0.5pt solid #999999" fo:padding-top="0.2cm" fo:margin-bottom="0cm">
        <style:tab-stops><style:tab-stop style:position="17cm" style:type="right"/></style:tab-stops>
      </style:paragraph-properties>
      <style:text-properties fo:font-size="10pt"/>
    </style:style>
    {{range $style := .ReportStyles}}
      <style:style style:name="{{.Name}}" style:family="paragraph">
        <style:paragraph-properties fo:margin-top="{{points .Before}}" fo:margin-bottom="{{points .After}}"
          fo:orphans="2" fo:widows="2" fo:keep-with-next="{{if .IsKept}}always{{else}}auto{{end}}"
          {{if .IsLoose}} fo:line-height="120%"{{end}}
          {{if .StartsPage}} fo:break-before="page"{{end}}
          {{if .IsFramed}} fo:keep-together="always" fo:border="0.5pt solid #90a4ae" fo:padding="4pt"{{end}}>
          <style:tab-stops>
            {{range .Tabs}}
              <style:tab-stop style:position="{{points .}}"
                {{if $style.HasDots}} style:leader-style="dotted" style:leader-text="."{{end}}/>
            {{end}}
          </style:tab-stops>
        </style:paragraph-properties>
        <style:text-properties fo:font-size="{{.Points}}pt"{{if .IsTitle}} fo:font-weight="bold" fo:color="#17324d"{{end}}/>
      </style:style>
    {{end}}
  </office:styles>
  <office:automatic-styles>
    <style:page-layout style:name="A4">
      <style:page-layout-properties fo:page-width="21cm" fo:page-height="29.7cm" fo:margin-top="2cm"
        fo:margin-left="2cm" fo:margin-right="2cm" fo:margin-bottom="{{if .Paper}}1cm{{else}}2cm{{end}}"/>
      {{if .Paper}}
        <style:footer-style><style:header-footer-properties fo:min-height="1cm" fo:margin-top="0.3cm"/></style:footer-style>
      {{end}}
    </style:page-layout>
  </office:automatic-styles>
  <office:master-styles>
    <style:master-page style:name="Standard" style:page-layout-name="A4">
      {{with .Paper}}
        <style:footer><text:p text:style-name="Footer">{{escape .Footer}}<text:tab/>{{$.PageNumber}}</text:p></style:footer>
      {{end}}
    </style:master-page>
  </office:master-styles>
</office:document-styles>
{{end}}

{{define "content.xml"}}
<office:document-content {{odfNamespaces}}>
  <office:automatic-styles>
    <style:style style:name="Strong" style:family="text"><style:text-properties fo:font-weight="bold"/></style:style>
    <style:style style:name="Quiet" style:family="text">
      <style:text-properties fo:font-weight="normal"{{if not .ReportStyles}} fo:font-size="10pt"{{end}} fo:color="#455a64"/>
    </style:style>
    <style:style style:name="Rest" style:family="paragraph" style:parent-style-name="Subtitle">
      <style:paragraph-properties fo:break-before="page"/>
    </style:style>
    <style:style style:name="Cell" style:family="table-cell">
      <style:table-cell-properties fo:border="0.5pt solid #90a4ae" fo:padding="0.15cm"/>
    </style:style>
    <style:style style:name="GridCell" style:family="table-cell">
      <style:table-cell-properties fo:border="0.5pt solid #90a4ae" fo:padding-left="0.15cm" fo:padding-right="0.15cm"/>
    </style:style>
    <style:style style:name="Signature" style:family="table-cell">
      <style:table-cell-properties fo:border-top="0.75pt solid #000000" fo:padding-top="0.05cm"/>
    </style:style>
    <style:style style:name="Blank" style:family="table-cell"/>
    <text:list-style style:name="Bullets">
      {{range $level := 9}}
        <text:list-level-style-bullet text:level="{{next $level}}" text:bullet-char="{{bullet $level}}">
          {{template "list indent" $level}}
        </text:list-level-style-bullet>
      {{end}}
    </text:list-style>
    {{range $i, $style := .Numberings}}
      <text:list-style style:name="Numbers{{with $i}}{{.}}{{end}}">
        {{range $level := 9}}
          <text:list-level-style-number text:level="{{next $level}}" style:num-format="{{$style.One}}"
            style:num-suffix="{{$style.Suffix}}">
            {{template "list indent" $level}}
          </text:list-level-style-number>
        {{end}}
      </text:list-style>
    {{end}}
    {{.Styles}}
  </office:automatic-styles>
  <office:body><office:text>{{.Body}}</office:text></office:body>
</office:document-content>
{{end}}

{{define "list indent"}}
<style:list-level-properties text:list-level-position-and-space-mode="label-alignment">
  <style:list-level-label-alignment text:label-followed-by="listtab" fo:text-indent="-0.75cm"
    fo:margin-left="{{points (indent .)}}"/>
</style:list-level-properties>
{{end}}
