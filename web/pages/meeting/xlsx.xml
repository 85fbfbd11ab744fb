{{define "[Content_Types].xml"}}
<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
  <Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
  <Override PartName="/xl/workbook.xml"
    ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/>
  <Override PartName="/xl/worksheets/sheet1.xml"
    ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.worksheet+xml"/>
</Types>
{{end}}

{{define "_rels/.rels"}}
<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
  <Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument"
    Target="xl/workbook.xml"/>
</Relationships>
{{end}}

{{define "xl/workbook.xml"}}
<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"
  xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">
  <sheets><sheet name="Tavolo" sheetId="1" r:id="rId1"/></sheets>
</workbook>
{{end}}

{{define "xl/_rels/workbook.xml.rels"}}
<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
  <Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet"
    Target="worksheets/sheet1.xml"/>
</Relationships>
{{end}}

{{/* The columns are wide enough for a name. */}}
{{define "xl/worksheets/sheet1.xml"}}
<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main">
  <cols><col min="1" max="5" width="24" customWidth="1"/></cols>
  <sheetData>
    {{range $row, $cells := .}}
      <row r="{{next $row}}">
        {{range $column, $text := $cells}}{{if $text}}
          <c r="{{slice "ABCDE" $column (next $column)}}{{next $row}}" t="inlineStr"><is><t>{{escape $text}}</t></is></c>
        {{end}}{{end}}
      </row>
    {{end}}
  </sheetData>
</worksheet>
{{end}}
